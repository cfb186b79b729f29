// Draws the card of one topology.

import { openCommands } from './commands.js';
import { html, icon, setChildren, svg, syncList } from './dom.js';
import { arrange, getSlotSegments, slotCount } from './layout.js';
import { describeNode, getRole } from './nodes.js';

/** @import { Place } from './layout.js' */

/** The top and the height of each row of nodes, in pixels. */
const rows = [{ top: 17, height: 58 }, { top: 114, height: 58 }, { top: 182, height: 38 }];
const diagramHeight = 226;
const minColumnWidth = 74;

/** The height of the slot map, which takes the place of the last row unless there are spares. */
const slotMapHeight = 42;

/** The number of slots below which a segment of the slot map has room only for its owner's number. */
const minNamedSlots = slotCount / 7;

const conditionIcons = /** @type {const} */ ({
  starting: 'neutral', spare: 'neutral', paused: 'paused', stopped: 'stopped', unresponsive: 'warning',
});

/** @param {number} fraction */
const percent = fraction => `${(fraction * 100).toFixed(2)}%`;

/** @param {NodeView} node */
function getRoleIcon(node) {
  if (node.condition === 'up') {
    return node.isSentinel ? 'sentinel' : node.isPrimary ? 'primary' : 'replica';
  }
  return conditionIcons[node.condition];
}

/** @param {NodeView} node */
function createNode({ name }) {
  const click = () => openCommands(name, element);
  const element = html('button', { type: 'button', 'data-node': name, 'aria-haspopup': 'dialog', click });
  const [label, role, detail, badge] = ['name', 'role', 'detail', 'badge'].map(part => html('span', { class: part }));
  element.append(role, label, detail, badge);
  return {
    element,
    update(/** @type {NodeView & { place: Place }} */ node) {
      const { row, x, width } = node.place;
      const isUp = node.condition === 'up';
      const isFailed = ['paused', 'stopped', 'unresponsive'].includes(node.condition);
      element.className = ['node', node.isPrimary && 'primary', !isUp && 'absent', isFailed && 'failed', node.faults.length && 'faulted']
        .filter(Boolean).join(' ');
      element.title = name;
      element.setAttribute('aria-description', `${name}: ${describeNode(node)}`);
      Object.assign(element.style, {
        left: percent(x),
        top: `${rows[row].top}px`,
        width: `calc(${percent(width)} - 6px)`,
        height: `${rows[row].height}px`,
      });

      // A sentinel's full name is too long for the small row, so it is shown by its number.
      const sentinel = node.isSentinel && `sentinel ${name.split('-').pop()}`;
      setChildren(role, icon(getRoleIcon(node)), sentinel || getRole(node));
      setChildren(label, !sentinel && name);
      setChildren(detail, sentinel && !isUp ? getRole(node) : node.detail);
      setChildren(badge, node.faults.join(', '));
      badge.hidden = node.faults.length === 0;
    },
  };
}

/** @param {NodeView[]} nodes @param {Record<string, Place>} places */
function getLinks(nodes, places) {
  const bottom = rows[0].top + rows[0].height;
  return nodes.flatMap(({ name, link, isSentinel }) => {
    if (!link || isSentinel) {
      return [];
    }
    const [from, to] = [places[link.source], places[name]];

    // A replica of a replica has its source in the same row.
    const y1 = from.row === 0 ? bottom : rows[1].top;
    return { ...link, x1: from.x, y1, x2: to.x, y2: rows[1].top, labelY: (bottom + rows[1].top) / 2 };
  });
}

/** @param {NodeView[]} nodes */
function drawSlots(nodes) {
  return [
    html('p', {}, html('span', {}, '0'), 'hash slots', html('span', {}, `${slotCount - 1}`)),
    html('ul', { 'aria-label': 'Slot map' }, getSlotSegments(nodes).map(({ first, last, owners }) => {
      const description = `Slots ${first} to ${last}: ${owners.join(' and ') || 'not served'}`;
      const owner = last - first < minNamedSlots ? owners[0]?.split('-').at(-1) : owners[0];
      return html(
        'li',
        { class: owners.length !== 1 && 'error', title: description, 'aria-label': description, style: { flexGrow: last - first + 1 } },
        owners.length > 1 ? `${owners.length} owners` : owner ?? 'not served');
    })),
  ];
}

/** @param {TopologyView} topology */
export function createTopology({ name }) {
  const status = html('span', { role: 'status' });
  const tagline = html('p', { class: 'muted' });
  const lines = svg('svg', { class: 'links', 'aria-hidden': 'true' });
  const [labels, buttons, slots] = [html('div', { 'aria-hidden': 'true' }), html('div'), html('div', { class: 'slots' })];
  const diagram = html('div', { class: 'diagram' }, lines, labels, buttons, slots);
  const notes = html('ul', { class: 'notes' });
  const click = () => openCommands(name, title);
  const title = html('button', { type: 'button', title: 'Show commands', 'aria-haspopup': 'dialog', click }, name, icon('more'));
  return {
    element: html(
      'article',
      { class: 'card topology', 'data-topology': name, 'aria-label': name },
      html('header', {}, html('h2', {}, title), status, tagline),
      html('div', { class: 'scroller' }, diagram),
      notes),
    update(/** @type {TopologyView} */ topology) {
      const { places, columns } = arrange(topology.nodes);
      const links = getLinks(topology.nodes, places);
      status.className = `pill ${topology.severity}`;
      setChildren(status, icon(topology.severity), topology.status);
      setChildren(tagline, topology.tagline);
      const hasSlots = topology.nodes.some(node => node.slots);
      const usesLastRow = Object.values(places).some(place => place.row === rows.length - 1);
      diagram.style.height = `${diagramHeight + (hasSlots && usesLastRow ? slotMapHeight : 0)}px`;
      diagram.style.minWidth = `${columns * minColumnWidth}px`;
      syncList(buttons, topology.nodes.map(node => ({ ...node, place: places[node.name] })), createNode);
      setChildren(lines, links.map(({ state, x1, y1, x2, y2 }) => svg('line', { class: state, x1: percent(x1), y1, x2: percent(x2), y2 })));
      setChildren(labels, links.map(link => html(
        'span',
        { class: `link-label ${link.state}`, style: { left: percent(link.x1 * .4 + link.x2 * .6), top: `${link.labelY + 1}px` } },
        link.state === 'cut' && icon('close'),
        link.label)));
      setChildren(slots, hasSlots && drawSlots(topology.nodes));
      setChildren(
        notes,
        topology.faults.map(fault => html('li', { class: 'error' }, icon('fault'), fault)),
        topology.problem && topology.faults.length === 0 && html('li', { class: topology.severity }, icon('warning'), topology.problem));
    },
  };
}
