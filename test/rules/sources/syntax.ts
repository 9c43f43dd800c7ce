// Parses source files for the rules that need a syntax tree.
import { parseAst } from 'rolldown/parseAst'

export const parse = (file: string, text: string): object => parseAst(text, { lang: file.endsWith('.tsx') ? 'tsx' : 'ts' })

/** Returns every ESTree node of a tree, parents first. */
export function nodesIn<Node>(tree: object | undefined, nodes: Node[] = []): Node[] {
  if (tree && 'type' in tree) nodes.push(tree as Node)
  for (const key in tree) {
    const child: unknown = tree[key as keyof object]
    if (Array.isArray(child)) for (const item of child) nodesIn(item, nodes)
    else if (typeof child === 'object' && child !== null) nodesIn(child, nodes)
  }
  return nodes
}
