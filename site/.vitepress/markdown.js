// The pages are written for GitHub. These rules give them the same text, anchors and links in VitePress.
import { statSync } from 'node:fs'
import { dirname, relative, resolve } from 'node:path'

/** Returns the anchor that GitHub gives a heading. */
export const slugify = (heading) =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-')

/** A markdown-it plugin. It collects the linked source files in `linkedFiles`. The site must publish each as `FILE.txt`. */
export function asOnGitHub(md, root, linkedFiles) {
  md.disable('emoji')
  // HTML is off so that `<name>` stays text. Comments would then be visible too.
  md.core.ruler.before('block', 'hide-comments', (state) => {
    state.src = state.src.replace(/^ *<!--.*-->$/gm, '')
  })
  // Without `v-pre`, Vue would evaluate `{{x}}`.
  md.core.ruler.push('no-templates', (state) => {
    const html = (content) => Object.assign(new state.Token('html_block', '', 0), { content })
    if (!state.inlineMode) state.tokens = [html('<div v-pre>'), ...state.tokens, html('</div>')]
  })
  md.core.ruler.push('source-links', ({ tokens, env }) => {
    for (const link of tokens.flatMap(({ children }) => children ?? []).filter(({ type }) => type === 'link_open')) {
      const [path] = link.attrGet('href').split('#')
      if (path === '' || path.endsWith('.md') || URL.canParse(path)) continue
      const file = resolve(dirname(env.path), path)
      if (!statSync(file).isFile()) throw new Error(`${env.relativePath} links to the folder ${path}; link to a file in it`)
      linkedFiles.add(relative(root, file))
      link.attrSet('href', `${path}.txt`)
    }
  })
}
