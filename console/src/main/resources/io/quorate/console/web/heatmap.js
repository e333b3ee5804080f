// Draws load by key and time on a canvas, and finds the cell under the pointer.

import { color, el } from './dom.js';
import { clock, boundary } from './format.js';

const LEFT = 190;
const BOTTOM = 20;
const LABEL = 11;
const STEPS = 256;
const SECONDS_BELOW = 10 * 60_000;
// From none to the most; each step is also lighter or darker than the one before, so the scale works without colours.
const SCALES = {
  light: ['#ffffff', '#fdeed2', '#f9bd78', '#e8694a', '#a82a52', '#43113f'],
  dark: ['#14181b', '#1b3047', '#4c3f86', '#ab477d', '#ef8052', '#fdec9a'],
};

const channels = hex => [1, 3, 5].map(at => parseInt(hex.slice(at, at + 2), 16));

function palette(name) {
  const stops = SCALES[name].map(channels);
  const colors = new Uint32Array(STEPS);
  for (let i = 0; i < STEPS; i++) {
    const at = i / (STEPS - 1) * (stops.length - 1);
    const stop = Math.min(Math.floor(at), stops.length - 2);
    const [r, g, b] = stops[stop].map((channel, c) => Math.round(channel + (stops[stop + 1][c] - channel) * (at - stop)));
    colors[i] = 0xff000000 | b << 16 | g << 8 | r;
  }
  return colors;
}

const isDark = () => {
  const scheme = document.documentElement.style.colorScheme;
  return scheme === 'dark' || (scheme !== 'light' && matchMedia('(prefers-color-scheme: dark)').matches);
};

export class HeatMap {
  /** @param events hover(cell or undefined, event), zoom({ rows, from, to }), open(cell) */
  constructor(events) {
    this.events = events;
    this.canvas = el('canvas', { tabIndex: 0, role: 'img', 'aria-label': 'Load by key and time. The busiest keys are listed below.' });
    this.image = document.createElement('canvas');
    for (const name of ['pointerdown', 'pointermove', 'pointerup', 'pointerleave', 'keydown']) {
      this.canvas.addEventListener(name, event => this[name](event));
    }
    this.resized = new ResizeObserver(() => this.draw());
    this.resized.observe(this.canvas);
  }

  /** @param data rows and columns; each column has from and to in milliseconds and loads by row */
  show(data) {
    this.data = data;
    this.top = data.columns.reduce((top, { loads }) => loads.reduce((a, b) => Math.max(a, b), top), 0);
    this.paint();
    this.draw();
  }

  /** One pixel for each cell; drawing only stretches them. */
  paint() {
    const { rows, columns } = this.data;
    const colors = palette(isDark() ? 'dark' : 'light');
    Object.assign(this.image, { width: Math.max(1, columns.length), height: Math.max(1, rows.length) });
    const context = this.image.getContext('2d');
    const pixels = context.createImageData(this.image.width, this.image.height);
    const cells = new Uint32Array(pixels.data.buffer);
    const scale = (STEPS - 1) / Math.log1p(this.top || 1);
    columns.forEach(({ loads }, x) => loads.forEach((load, y) => {
      cells[y * columns.length + x] = colors[Math.round(Math.log1p(load) * scale)];
    }));
    context.putImageData(pixels, 0, 0);
  }

  draw() {
    const ratio = devicePixelRatio;
    const width = this.canvas.clientWidth;
    const height = this.canvas.clientHeight;
    if (!this.data || !width) return;
    if (this.canvas.width !== Math.round(width * ratio)) this.canvas.width = Math.round(width * ratio);
    if (this.canvas.height !== Math.round(height * ratio)) this.canvas.height = Math.round(height * ratio);
    Object.assign(this, { width: width - LEFT, height: height - BOTTOM });
    const context = this.canvas.getContext('2d');
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    context.clearRect(0, 0, width, height);
    context.imageSmoothingEnabled = false;
    context.fillStyle = color('--ground-2');
    context.fillRect(LEFT, 0, this.width, this.height);
    this.data.columns.forEach(({ from, to }, i) => {
      const left = Math.max(LEFT, Math.floor(this.x(from)));
      const right = Math.min(width, Math.ceil(this.x(to)));
      if (right > left) context.drawImage(this.image, i, 0, 1, this.image.height, left, 0, right - left, this.height);
    });
    this.drawLabels(context);
    this.drawMarks(context);
  }

  drawLabels(context) {
    const { rows, from, to } = this.data;
    context.font = `${LABEL}px ${getComputedStyle(document.body).getPropertyValue('--mono')}`;
    context.fillStyle = color('--dim');
    context.textBaseline = 'top';
    context.textAlign = 'left';
    const each = Math.max(1, Math.ceil((LABEL + 7) * rows.length / this.height));
    const letters = Math.floor((LEFT - 12) / context.measureText('m').width);
    for (let i = 0; i < rows.length; i += each) {
      const text = boundary(rows[i].start) || 'first key';
      // The end of a key tells neighbours apart better than its start.
      context.fillText(text.length > letters ? `…${text.slice(1 - letters)}` : text, 0, i * this.height / rows.length);
    }
    const ticks = Math.max(2, Math.floor(this.width / 110));
    context.textAlign = 'center';
    for (let i = 0; i <= ticks; i++) {
      const time = from + (to - from) * i / ticks;
      context.textAlign = i === 0 ? 'left' : i === ticks ? 'right' : 'center';
      context.fillText(clock(time, to - from < SECONDS_BELOW), this.x(time), this.height + 6);
    }
  }

  drawMarks(context) {
    context.strokeStyle = color('--ink');
    context.lineWidth = 1;
    if (this.dragged) {
      const { x, y, toX, toY } = this.dragged;
      context.strokeRect(Math.min(x, toX) + 0.5, Math.min(y, toY) + 0.5, Math.abs(toX - x), Math.abs(toY - y));
    } else if (this.cell) {
      const { row, column } = this.cell;
      const high = this.height / this.data.rows.length;
      const { from, to } = this.data.columns[column];
      const left = Math.max(LEFT, this.x(from));
      context.strokeRect(left - 0.5, row * high - 0.5, Math.max(2, this.x(to) - left) + 1, Math.max(2, high) + 1);
    }
  }

  x(time) {
    return LEFT + (time - this.data.from) / (this.data.to - this.data.from) * this.width;
  }

  time(x) {
    return this.data.from + (x - LEFT) / this.width * (this.data.to - this.data.from);
  }

  row(y) {
    return Math.max(0, Math.min(this.data.rows.length - 1, Math.floor(y / this.height * this.data.rows.length)));
  }

  find({ offsetX: x, offsetY: y }) {
    if (!this.data || x < LEFT || y > this.height) return undefined;
    const time = this.time(x);
    const column = this.data.columns.findIndex(({ from, to }) => time >= from && time < to);
    return column < 0 ? undefined : { row: this.row(y), column };
  }

  pointerdown(event) {
    if (event.button !== 0 || !this.data?.rows.length || event.offsetX < LEFT) return;
    this.canvas.setPointerCapture(event.pointerId);
    this.start = { x: event.offsetX, y: event.offsetY };
  }

  pointermove(event) {
    if (this.start) {
      const toX = Math.max(LEFT, Math.min(LEFT + this.width, event.offsetX));
      const toY = Math.max(0, Math.min(this.height, event.offsetY));
      if (this.dragged || Math.hypot(toX - this.start.x, toY - this.start.y) > 5) this.dragged = { ...this.start, toX, toY };
    }
    this.cell = this.dragged ? undefined : this.find(event);
    this.events.hover(this.cell, event);
    this.draw();
  }

  pointerup(event) {
    const { dragged, start } = this;
    this.start = this.dragged = undefined;
    if (dragged) {
      const rows = [dragged.y, dragged.toY].sort((a, b) => a - b).map(y => this.row(y));
      const [from, to] = [dragged.x, dragged.toX].sort((a, b) => a - b).map(x => this.time(x));
      this.events.zoom({ rows, from, to });
    } else if (start && this.find(event)) {
      this.events.open(this.find(event));
    }
  }

  pointerleave() {
    if (this.start) return;
    this.cell = undefined;
    this.events.hover();
    this.draw();
  }

  keydown(event) {
    const steps = { ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] };
    const { rows, columns } = this.data ?? { rows: [], columns: [] };
    if (event.key === 'Enter' && this.cell) this.events.open(this.cell);
    if (!(event.key in steps) || !rows.length || !columns.length) return;
    event.preventDefault();
    const [down, right] = steps[event.key];
    const { row, column } = this.cell ?? { row: 0, column: columns.length - 1 - right };
    this.cell = {
      row: Math.max(0, Math.min(rows.length - 1, row + down)), column: Math.max(0, Math.min(columns.length - 1, column + right)),
    };
    const box = this.canvas.getBoundingClientRect();
    this.events.hover(this.cell, {
      clientX: box.left + this.x(columns[this.cell.column].from), clientY: box.top + this.cell.row * this.height / rows.length });
    this.draw();
  }

  close() {
    this.resized.disconnect();
  }
}
