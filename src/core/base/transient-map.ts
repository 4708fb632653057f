/** A {@link TransientMap} moves its entries after this many insertions, or after twice its size. */
const MIN_INSERTIONS = 256;

/**
 * A map whose entries stay only for a moment. V8 does not free the earlier tables of a busy `Map`, and all that they held, until it
 * collects the garbage of the whole heap. That costs more time than the requests themselves. So the entries move to a new `Map`
 * now and then. Do not insert during an iteration.
 */
export class TransientMap<Key, Value> {
  #map = new Map<Key, Value>();
  #insertions = 0;

  get size(): number {
    return this.#map.size;
  }

  get(key: Key): Value | undefined {
    return this.#map.get(key);
  }

  has(key: Key): boolean {
    return this.#map.has(key);
  }

  set(key: Key, value: Value): void {
    this.#insertions += 1;
    if (this.#insertions > Math.max(MIN_INSERTIONS, 2 * this.#map.size)) {
      this.#map = new Map(this.#map);
      this.#insertions = 0;
    }
    this.#map.set(key, value);
  }

  delete(key: Key): boolean {
    return this.#map.delete(key);
  }

  clear(): void {
    if (this.#map.size > 0) this.#map = new Map();
  }

  keys(): MapIterator<Key> {
    return this.#map.keys();
  }

  values(): MapIterator<Value> {
    return this.#map.values();
  }

  [Symbol.iterator](): MapIterator<[Key, Value]> {
    return this.#map.entries();
  }
}
