// Calculates the positions of nodes and the segments of the slot map. These functions don't touch the page.

/** @typedef {{ row: number, x: number, width: number }} Place */

export const slotCount = 16384;

/**
 * Arranges nodes in rows: primaries, the nodes that follow them or follow nobody, spares, and then one row for each sentinel.
 * Returns the place for each node name, with `x` and `width` as fractions of the diagram's width.
 * @param {NodeView[]} nodes
 */
export function arrange(nodes) {
  const spares = nodes.filter(node => node.condition === 'spare');
  const data = nodes.filter(node => !node.isSentinel && !spares.includes(node));
  const followersOf = (/** @type {NodeView} */ source) => data.filter(node => node.link?.source === source.name);

  // A failed primary stays in the top row while nodes still follow it.
  const tops = data.filter(node => node.isPrimary || (!node.link && followersOf(node).length > 0));

  // Order the masters of a cluster as in the slot map.
  tops.sort((a, b) => (a.slots?.[0]?.first ?? slotCount) - (b.slots?.[0]?.first ?? slotCount));

  /** @type {{ top?: NodeView, below: NodeView[] }[]} */
  const groups = tops.map(top => ({ top, below: followersOf(top) }));
  const others = data.filter(node => !groups.some(group => group.top === node || group.below.includes(node)));
  groups.push(...others.map(node => ({ below: [node] })));

  const columns = groups.reduce((sum, group) => sum + Math.max(1, group.below.length), 0);

  /** @type {Record<string, Place>} */
  const places = {};
  spares.forEach((node, index) => { places[node.name] = { row: 2, x: (index + .5) / spares.length, width: 1 / spares.length }; });
  nodes.filter(node => node.isSentinel).forEach((node, index) => { places[node.name] = { row: 3 + index, x: .5, width: 1 }; });
  let column = 0;
  for (const { top, below } of groups) {
    const span = Math.max(1, below.length);
    if (top) {
      places[top.name] = { row: 0, x: (column + span / 2) / columns, width: span / columns };
    }
    below.forEach((node, index) => { places[node.name] = { row: 1, x: (column + index + .5) / columns, width: 1 / columns }; });
    column += span;
  }
  return { places, columns: Math.max(columns, spares.length) };
}

/**
 * Divides the hash slots into ranges, each with the names of the nodes that claim it. A healthy range has exactly one.
 * @param {NodeView[]} nodes
 */
export function getSlotSegments(nodes) {
  const claims = nodes.flatMap(node => (node.slots ?? []).map(range => ({ ...range, owner: node.name })));
  const bounds = [...new Set([0, slotCount, ...claims.flatMap(claim => [claim.first, claim.last + 1])])].sort((a, b) => a - b);
  return bounds.slice(0, -1).map((first, index) => ({
    first,
    last: bounds[index + 1] - 1,
    owners: claims.filter(claim => claim.first <= first && first <= claim.last).map(claim => claim.owner),
  }));
}
