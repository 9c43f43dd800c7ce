// Finds cycles in a directed graph.

/** Returns a description such as 'a -> b -> a' for each back edge that a depth-first search finds. The result is empty if the graph is acyclic. */
export function cyclesOf(edges: readonly (readonly [from: string, to: string])[]): string[] {
  const outgoing = Map.groupBy(edges, ([from]) => from)
  const finished = new Set<string>()
  const path: string[] = []
  const cycles: string[] = []
  const visit = (node: string): void => {
    if (finished.has(node)) return
    if (path.includes(node)) {
      cycles.push([...path.slice(path.indexOf(node)), node].join(' -> '))
      return
    }
    path.push(node)
    for (const [, next] of outgoing.get(node) ?? []) visit(next)
    path.pop()
    finished.add(node)
  }
  for (const node of outgoing.keys()) visit(node)
  return cycles
}
