import assert from "node:assert/strict";
import {test} from "node:test";
import {greetingOf, voicemailDocument} from "../src/console/rules/voicemail";

test("a greeting is never read as markup", () => {
  const greeting = "Smith & Sons </Say><Dial> &lt; ";
  const document = voicemailDocument(greeting);
  assert.equal(
    document,
    "<Response><Say>Smith &amp; Sons &lt;/Say&gt;&lt;Dial&gt; &amp;lt; </Say><Record/></Response>",
  );
  assert.equal(greetingOf(document), greeting);
});

test("only a plain greeting and a plain recording are voicemail", () => {
  const greeting = (verbs) => greetingOf(`<Response>\n  ${verbs}\n</Response>\n`);
  assert.equal(greeting("<Say>Hello</Say> <Record />"), "Hello");
  for (const verbs of [
    '<Say voice="man">Hello</Say><Record/>',
    '<Say>Hello</Say><Record maxLength="60"/>',
    "<Say>Hello<break/></Say><Record/>",
    "<Say>Gr&#252;ezi</Say><Record/>",
    "<Say>Hello</Say><Record/><Hangup/>",
  ])
    assert.equal(greeting(verbs), undefined, verbs);
});
