import { fold } from '../view/fold.ts';
import type { View } from '../view/view.ts';
import type { BlockList } from './block-list.ts';
import { type Block, eventsOf } from './block.ts';

/** The view after the event at that index. */
interface IndexedView {
  readonly index: number;
  readonly view: View;
}

/** Folds the view after any held event, from the nearest view that is known. That takes at most two blocks. */
export class PastViews {
  readonly #blocks: BlockList;
  /** The last result, because users step from one event to the next. */
  #recent: IndexedView | undefined;
  #marked: IndexedView | undefined;

  constructor(blocks: BlockList) {
    this.#blocks = blocks;
  }

  /** Remembers the view at the present end, in place of the last one that was marked. */
  markEnd(): void {
    this.#marked = { index: this.#blocks.end - 1, view: this.#blocks.view };
  }

  after(index: number): View {
    const blocks = this.#blocks;
    if (index >= blocks.end - 1) return blocks.view;
    const block = blocks.blockOf(index);
    if (block === undefined) return this.#before(blocks.oldest);
    let near: IndexedView | undefined;
    for (const known of [this.#recent, this.#marked]) {
      if (known !== undefined && known.index >= (near?.index ?? block.first) && known.index <= index) near = known;
    }
    const from = near === undefined ? block.first : near.index + 1;
    const view = fold(near?.view ?? this.#before(block), blocks.slice(from, index + 1));
    this.#recent = { index, view };
    return view;
  }

  #before({ first, keyframe }: Block): View {
    if (keyframe !== undefined) return keyframe;
    const earlier = this.#blocks.blockOf(first - 1);
    if (earlier === undefined) throw new Error('The oldest block has no keyframe.');
    return fold(this.#before(earlier), eventsOf(earlier));
  }
}
