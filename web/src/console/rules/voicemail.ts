// Voicemail is a fixed TwiML document: a greeting, and then a recording.

const DOCUMENT = /^\s*<Response>\s*<Say>((?:[^<&]|&(?:amp|lt|gt);)+)<\/Say>\s*<Record\s*\/>\s*<\/Response>\s*$/;

export function voicemailDocument(greeting: string) {
  const escaped = greeting.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
  return `<Response><Say>${escaped}</Say><Record/></Response>`;
}

/** Undefined for a document with anything more, such as a voice, because an edit of its greeting would lose that. */
export function greetingOf(document: unknown) {
  return DOCUMENT.exec(String(document))?.[1].replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&amp;", "&");
}
