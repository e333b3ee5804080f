// A small line chart. A library would weigh more than the rest of the page.

import { el, fill, svg } from './dom.js';
import { clock } from './format.js';

const WIDTH = 300;
const HEIGHT = 72;
/** Room for the label of the highest value. */
const TOP = 15;

export class LineChart {
  /** @param what title, of(total) picks the value, show(value) writes it */
  constructor({ title, of, show }) {
    this.of = of;
    this.write = show;
    this.points = [];
    this.value = el('strong', {}, '–');
    this.top = el('span.dim');
    this.times = el('div.times.dim');
    this.note = el('span.dim');
    this.plot = svg('svg', { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': `${title} over time` });
    this.element = el('figure', {}, el('figcaption', {}, title, this.value),
      el('div.plot', {}, el('div.values', {}, this.top, el('span.dim', {}, '0')), this.plot), this.times, this.note);
    this.plot.addEventListener('pointermove', event => this.point(event));
    this.plot.addEventListener('pointerleave', () => this.draw());
  }

  /** @param points pairs of time and value, the oldest first; without a value there is a gap. Only a last one from `since` on is current. */
  show(points, from, to, since) {
    Object.assign(this, { points, from, to, since });
    this.draw();
  }

  x(time) {
    return (time - this.from) / (this.to - this.from) * WIDTH;
  }

  draw(marked) {
    const known = this.points.filter(([, value]) => value !== undefined);
    const [lastTime, lastValue] = this.points.at(-1) ?? [];
    const shown = marked ? marked[1] : lastTime >= this.since ? lastValue : undefined;
    fill(this.value, shown === undefined ? '–' : this.write(shown));
    const top = Math.max(...known.map(([, value]) => value), 0);
    fill(this.top, known.length > 0 && this.write(top));
    fill(this.times, this.to && [this.from, (this.from + this.to) / 2, this.to].map(time => el('span', {}, clock(time))));
    fill(this.note, !known.length ? 'no data yet' : marked ? `at ${clock(marked[0])}` : shown === undefined && `no value since ${clock(known.at(-1)[0])}`);
    const y = value => HEIGHT - 1 - (top > 0 ? value / top * (HEIGHT - TOP) : 0);
    let path = '';
    this.points.forEach(([time, value], i) => {
      if (value === undefined) return;
      const gap = i === 0 || this.points[i - 1][1] === undefined;
      path += `${gap ? 'M' : 'L'}${this.x(time).toFixed(1)} ${y(value).toFixed(1)}${gap ? 'h0' : ''}`;
    });
    const first = known[0];
    fill(this.plot,
      first && svg('path', { class: 'area', d: `${path.replace(/(?!^)M/g, 'L')}V${HEIGHT}H${this.x(first[0]).toFixed(1)}Z` }),
      first && svg('path', { class: 'grid', d: `M0 ${y(top)}H${WIDTH}`, 'vector-effect': 'non-scaling-stroke' }),
      svg('path', { class: 'line', d: path, 'vector-effect': 'non-scaling-stroke' }),
      marked && svg('path', { class: 'mark', d: `M${this.x(marked[0])} 0V${HEIGHT}`, 'vector-effect': 'non-scaling-stroke' }));
  }

  point(event) {
    const box = this.plot.getBoundingClientRect();
    const time = this.from + (event.clientX - box.left) / box.width * (this.to - this.from);
    const known = this.points.filter(([, value]) => value !== undefined);
    if (known.length) this.draw(known.reduce((a, b) => Math.abs(b[0] - time) < Math.abs(a[0] - time) ? b : a));
  }
}
