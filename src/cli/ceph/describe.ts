// Turns a row of the monitors', the manager's or a daemon's table of commands into a description for the help. Those daemons parse their
// commands themselves, so there is no declaration.

/** The help of each placeholder and flag. A key that begins with a command, such as 'osd set KEY', overrides the general entry. */
export type Glossary = Readonly<Record<string, string>>

export const explained = (glossary: Glossary, command: string, word: string): string | undefined =>
  glossary[`${command} ${word}`] ?? glossary[word]

/** @param words the arguments as the usage shows them, such as '[POOL]'. */
export const argumentsWithHelp = (glossary: Glossary, command: string, words: readonly string[]): Record<string, string> =>
  Object.fromEntries(words.map((word) => [word, explained(glossary, command, word.replace(/[[\].]/g, '')) ?? '']))
