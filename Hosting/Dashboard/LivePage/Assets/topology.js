// Draws the card of one topology.

import { openCommands } from './commands.js';
import { html, icon, setChildren, svg, syncList } from './dom.js';
import { arrange, getSlotSegments, slotCount } from './layout.js';
import { describeNode, getRole } from './nodes.js';

/** @import { Place } from './layout.js' */

/** The top and the height of the rows of primaries, replicas and spares, in pixels. */
const dataRows = [{ top: 12, height: 64 }, { top: 107, height: 64 }, { top: 177, height: 36 }];
const sentinelHeight = 24;
const rowGap = 3;
const slotMapHeight = 42;
const minColumnWidth = 74;

/** The width of an average character of a node's text, and the width of its margins and its icon, in pixels. */
const characterWidth = 6.4;
const nodeMargins = 14;
const iconWidth = 22;

const conditionIcons = /** @type {const} */ ({
  starting: 'neutral', spare: 'neutral', paused: 'paused', stopped: 'stopped', unresponsive: 'warning',
});

/** @param {number} fraction */
const percent = fraction => `${(fraction * 100).toFixed(2)}%`;

/**
 * Returns the top and the height of every row, and the bottom of the last one. Sentinels are listed below the data nodes.
 * @param {NodeView[]} nodes
 */
function getRows(nodes) {
  const last = dataRows[nodes.some(node => node.condition === 'spare') ? 2 : 1];
  const getTop = (/** @type {number} */ index) => last.top + last.height + 2 * rowGap + index * (sentinelHeight + rowGap);
  const sentinelRows = nodes.filter(node => node.isSentinel).map((_, index) => ({ top: getTop(index), height: sentinelHeight }));
  return { rows: [...dataRows, ...sentinelRows], bottom: getTop(sentinelRows.length) };
}

/**
 * Returns the width at which a node's role and name fit on one line each. Its detail can wrap.
 * @param {NodeView} node
 */
const getColumnWidth = node =>
  Math.max(minColumnWidth, Math.max(getRole(node).length * characterWidth + iconWidth, node.name.length * characterWidth) + nodeMargins);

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
    update(/** @type {NodeView & { place: Place & { top: number, height: number } }} */ node) {
      const { x, width, top, height } = node.place;
      const isUp = node.condition === 'up';
      const isFailed = ['paused', 'stopped', 'unresponsive'].includes(node.condition);
      element.className = ['node', node.isPrimary && 'primary', !isUp && 'absent', isFailed && 'failed', node.faults.length && 'faulted']
        .filter(Boolean).join(' ');
      element.classList.toggle('sentinel', node.isSentinel);
      element.title = name;
      element.setAttribute('aria-description', `${name}: ${describeNode(node)}`);
      Object.assign(element.style, {
        left: percent(x),
        top: `${top}px`,
        width: `calc(${percent(width)} - 6px)`,
        height: `${height}px`,
      });

      // A running sentinel's name already says what it is.
      setChildren(role, icon(getRoleIcon(node)), !(node.isSentinel && isUp) && getRole(node));
      setChildren(label, name);
      setChildren(detail, node.condition === 'stopped' ? 'select to start' : node.detail);
      setChildren(badge, node.faults.join(', '));
      badge.hidden = node.faults.length === 0;
    },
  };
}

/** @param {NodeView[]} nodes @param {Record<string, Place>} places */
function getLinks(nodes, places) {
  const bottom = dataRows[0].top + dataRows[0].height;
  return nodes.flatMap(({ name, link, isSentinel }) => {
    if (!link || isSentinel) {
      return [];
    }
    const [from, to] = [places[link.source], places[name]];

    // A replica of a replica has its source in the same row.
    const y1 = from.row === 0 ? bottom : dataRows[1].top;
    return { ...link, x1: from.x, y1, x2: to.x, y2: dataRows[1].top, labelY: (bottom + dataRows[1].top) / 2 };
  });
}

/** @param {NodeView[]} nodes */
function drawSlots(nodes) {
  return [
    html('p', {}, html('span', {}, '0'), 'hash slots', html('span', {}, `${slotCount - 1}`)),
    html('ul', { 'aria-label': 'Slot map' }, getSlotSegments(nodes).map(({ first, last, owners }) => {
      const description = `Slots ${first} to ${last}: ${owners.join(' and ') || 'not served'}`;
      return html(
        'li',
        { class: owners.length !== 1 && 'error', title: description, 'aria-label': description, style: { flexGrow: last - first + 1 } },
        owners.length > 1 ? `${owners.length} owners` : owners[0] ?? 'not served');
    })),
  ];
}

/** @param {TopologyView['failovers']} failovers */
function drawFailovers(failovers) {
  return html('li', { class: 'failovers' }, 'Failover traces:', failovers.map(({ oldPrimary, newPrimary, time, traceUrl }) => html(
    'a',
    { href: traceUrl, target: '_blank', rel: 'noreferrer', title: `The failover from ${oldPrimary} to ${newPrimary}` },
    `to ${newPrimary} at ${new Date(time).toLocaleTimeString()}`)));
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
      const { rows, bottom } = getRows(topology.nodes);
      diagram.style.height = `${bottom + (hasSlots ? slotMapHeight : 0)}px`;
      diagram.style.minWidth = `${columns * Math.max(...topology.nodes.filter(node => !node.isSentinel).map(getColumnWidth))}px`;
      const placed = topology.nodes.map(node => ({ ...node, place: { ...places[node.name], ...rows[places[node.name].row] } }));
      syncList(buttons, placed, createNode);
      setChildren(lines, links.map(({ state, x1, y1, x2, y2 }) => svg('line', { class: state, x1: percent(x1), y1, x2: percent(x2), y2 })));
      setChildren(labels, links.map(link => html(
        'span',
        { class: `link-label ${link.state}`, style: { left: percent(link.x1 * .4 + link.x2 * .6), top: `${link.labelY + 1}px` } },
        link.state === 'cut' && icon('close'),
        link.label)));
      setChildren(slots, hasSlots && drawSlots(topology.nodes));
      setChildren(
        notes,
        topology.failovers.length > 0 && drawFailovers(topology.failovers),
        topology.faults.map(fault => html('li', { class: 'error' }, icon('fault'), fault)),
        topology.problem && topology.faults.length === 0 && html('li', { class: topology.severity }, icon('warning'), topology.problem));
    },
  };
}
