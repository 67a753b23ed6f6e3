// The names by which the page calls nodes.

const maxShown = 24 // in characters

/**
 * Returns the name in a user agent, or ''. As in BIP 14, it is in parentheses: "cairn/1.0(node1)". A long name loses
 * its middle. This repeats Shown of package nodename.
 */
function nameInAgent(agent: string): string {
  const begin = agent.indexOf('(')
  if (begin < 0) return ''
  const end = agent.lastIndexOf(')') // missing if the agent was cut to its maximum length
  const name = [...agent.slice(begin + 1, end > begin ? end : undefined)]
  if (name.length <= maxShown) return name.join('')
  return [...name.slice(0, maxShown / 2), '…', ...name.slice(1 - maxShown / 2)].join('')
}

/** Returns a node's own name, or else its address or the end of its ID. */
export function displayName(id: string, agent: string, self: boolean): string {
  const given = nameInAgent(agent)
  if (given) return given
  if (self) return 'this node'
  return id.startsWith('/') ? id.replace(/^\/(?:ip4|dns4?)\/([^/]+)\/\w+\/(\d+).*/, '$1:$2') : '…' + id.slice(-5)
}

const collator = new Intl.Collator(undefined, { numeric: true })

export const byName = (a: { name: string }, b: { name: string }): number => collator.compare(a.name, b.name)
