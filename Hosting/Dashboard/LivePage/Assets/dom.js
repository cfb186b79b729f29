// Helpers for building the page. Strings always become text nodes or attribute values, never markup.

const iconPaths = {
  success: 'M8 1.75a6.25 6.25 0 1 0 0 12.5 6.25 6.25 0 0 0 0-12.5ZM5.3 8.2l1.9 1.9 3.5-3.9',
  warning: 'M8 2 1.6 13.4h12.8ZM8 6.5v3M8 11.4v.1',
  error: 'M8 1.75a6.25 6.25 0 1 0 0 12.5 6.25 6.25 0 0 0 0-12.5ZM5.8 5.8l4.4 4.4m0-4.4-4.4 4.4',
  neutral: 'M8 1.75a6.25 6.25 0 1 0 0 12.5 6.25 6.25 0 0 0 0-12.5ZM5.3 8h5.4',
  affected: 'M6 2.5a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5ZM1.5 13.5c0-4.7 9-4.7 9 0M13.5 3v4.5m0 2.5v.1',
  busy: 'M8 1.75a6.25 6.25 0 1 0 6.25 6.25',
  primary: 'M2.5 12.5h11l.7-7.5-3.4 2.6L8 3 5.2 7.6 1.8 5Z',
  replica: 'M6 5.5h7.5v8H6ZM3 10.5v-8h7.5',
  sentinel: 'M1.5 8S4 3.5 8 3.5 14.5 8 14.5 8 12 12.5 8 12.5 1.5 8 1.5 8ZM8 6.5a1.5 1.5 0 1 0 0 3 1.5 1.5 0 0 0 0-3Z',
  paused: 'M5.5 3.5v9m5-9v9',
  stopped: 'M4 4h8v8H4Z',
  fault: 'M9 1.8 3.5 9H8l-1 5.2L12.5 7H8Z',
  close: 'm4 4 8 8m0-8-8 8',
  more: 'M3 8h.1M8 8h.1M13 8h.1',
  play: 'M4.5 2.8v10.4L13 8Z',
  theme: 'M13.5 9.6A5.8 5.8 0 0 1 6.4 2.5a5.8 5.8 0 1 0 7.1 7.1Z',
};

/** @param {Child} child @returns {(Node | string)[]} */
const flatten = child => (Array.isArray(child) ? child.flatMap(flatten) : child == null || child === false ? [] : [child]);

/** @template {HTMLElement | SVGElement} T @param {T} element @param {Attributes} attributes @param {Child[]} children */
function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name === 'style') {
      Object.assign(element.style, value);
    } else if (typeof value === 'function') {
      element.addEventListener(name, value);
    } else if (value != null && value !== false) {
      element.setAttribute(name, `${value}`);
    }
  }
  element.append(...flatten(children));
  return element;
}

/** @template {keyof HTMLElementTagNameMap} K @param {K} tag @param {Attributes} attributes @param {Child[]} children */
export const html = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);

/** @param {keyof SVGElementTagNameMap} tag @param {Attributes} attributes @param {Child[]} children */
export const svg = (tag, attributes = {}, ...children) =>
  fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

/** @param {keyof typeof iconPaths} name */
export const icon = name =>
  svg('svg', { class: `icon icon-${name}`, viewBox: '0 0 16 16', 'aria-hidden': 'true' }, svg('path', { d: iconPaths[name] }));

/** @param {string} id */
export const byId = id => /** @type {HTMLElement} */ (document.getElementById(id));

/**
 * Replaces the children of an element unless they are unchanged, which preserves selections and keeps live regions quiet.
 * @param {Element} element
 * @param {Child[]} children
 */
export function setChildren(element, ...children) {
  const next = [...html('div', {}, children).childNodes];
  if (next.length !== element.childNodes.length || next.some((child, index) => !child.isEqualNode(element.childNodes[index]))) {
    element.replaceChildren(...next);
  }
}

/** @type {WeakMap<Element, Map<string, any>>} */
const views = new WeakMap();

/**
 * Keeps one child element for each item, matched by name, so that keyboard focus survives updates.
 * @template {{ name: string }} T
 * @param {Element} parent
 * @param {T[]} items
 * @param {(item: T) => { element: Element, update(item: T): void }} create
 */
export function syncList(parent, items, create) {
  const previous = views.get(parent) ?? new Map();
  const current = new Map(items.map(item => [item.name, previous.get(item.name) ?? create(item)]));
  views.set(parent, current);
  previous.forEach((view, name) => current.has(name) || view.element.remove());
  items.forEach((item, index) => {
    const view = current.get(item.name);
    if (parent.children[index] !== view.element) {
      parent.insertBefore(view.element, parent.children[index] ?? null);
    }
    view.update(item);
  });
}
