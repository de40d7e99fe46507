/** Numbers and names contain spaces, so a space separates only where the "+" of the next number follows. */
const SEPARATOR = /[,\n]|(?<=[\d*])\s+(?=\+)/;

/** The values of a list that a person has typed or pasted. */
export const splitList = (text: string) =>
  text
    .split(SEPARATOR)
    .map((value) => value.trim())
    .filter(Boolean);
