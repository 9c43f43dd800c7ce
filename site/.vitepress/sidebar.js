// The site's navigation, read from the manual's index pages. test/rules/docs.test.ts checks that they list every page.
import { readFileSync } from 'node:fs'
import { join, posix } from 'node:path'

/** Returns a group for each section of the index. A link to another index has the pages of that folder beneath it. */
export function sidebar(root, index) {
  const read = (page) => readFileSync(join(root, page), 'utf8')

  function item(page) {
    const markdown = read(page)
    const entry = { text: /^# (.+)$/m.exec(markdown)[1].replaceAll('`', ''), link: `/${page}` }
    if (!page.endsWith('/README.md')) return entry
    const children = linkedPages(page, markdown).filter((child) => child !== page && child.startsWith(`${posix.dirname(page)}/`))
    return { ...entry, collapsed: true, items: children.map(item) }
  }

  const [, ...sections] = read(index).split('\n## ')
  return sections.map((section, i) => ({ text: section.split('\n')[0], collapsed: i > 0, items: linkedPages(index, section).map(item) }))
}

/** Returns the pages that a part of `page` links to, in order. Links to sections are omitted. */
function linkedPages(page, markdown) {
  const paths = [...markdown.matchAll(/\]\(([\w./-]+\.md)\)/g)].map(([, path]) => posix.join(posix.dirname(page), path))
  return [...new Set(paths)]
}
