// Describes nodes in words.

/** @param {NodeView} node */
export const getRole = node => node.role ?? (node.condition === 'unresponsive' ? 'no reply' : node.condition);

/** @param {NodeView} node */
export function describeNode(node) {
  const link = node.link && !node.isSentinel && `follows ${node.link.source} (${node.link.label})`;
  const slots = node.slots?.map(range => `${range.first}-${range.last}`).join(' ');
  return [getRole(node), slots ? `slots ${slots}` : node.detail, link, ...node.faults].filter(Boolean).join(', ');
}
