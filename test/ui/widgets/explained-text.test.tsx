import { renderToStaticMarkup } from 'react-dom/server';
import { describe, expect, it } from 'vitest';
import { ruleCatalog } from '../../../src/core/raft/rule-catalog.ts';
import { ExplainedText, explainText, glossary, sectionAddress } from '../../../src/ui/widgets/explained-text.tsx';

const partsOf = (text: string): readonly string[] =>
  explainText(text).map((part) => `${part.text}${part.term === undefined ? '' : ` (${part.term.name})`}`);

describe('An explained text', () => {
  it('names each term of the glossary once, and the longest one where several match', () => {
    expect(partsOf('The election timer of the leader ran out, so an election follows that leader')).toEqual([
      'The ',
      'election timer (Election timer)',
      ' of the ',
      'leader (Leader)',
      ' ran out, so an ',
      'election (Election)',
      ' follows that leader',
    ]);
    expect(partsOf('terminated')).toEqual(['terminated']);
  });

  it('keeps punctuation on the line of its term, and loses no character', () => {
    const text = 'Ask the leader, its log’s end (term), or a voter/learner.';
    const markup = renderToStaticMarkup(<ExplainedText text={text} />);
    const plain = (html: string): string => html.replaceAll(/<[^>]*>/g, '');
    expect(plain(markup)).toBe(text);
    const unbroken = markup.match(/<span class="unbroken">.*?<\/span>/g) ?? [];
    expect(unbroken.map(plain)).toEqual(['leader,', 'log’s', '(term),', 'voter', 'learner.']);
  });

  it('shows an introduced word in bold, and keeps other stars and markup as text', () => {
    const markup = renderToStaticMarkup(<ExplainedText text="A **leader**, **<i>** and 2 ** 3 ** 4." />);
    expect(markup).toBe('A <strong>leader</strong>, <strong>&lt;i&gt;</strong> and 2 ** 3 ** 4.');
  });

  it('links the sections of the paper to their pages, and those of the thesis to their headings', () => {
    const links = explainText('§5.3, §5.4.2; thesis §3.10, §6.4.1; Figure 13').flatMap(({ address }) => address ?? []);
    expect(links.map((address) => address.replace(/^.*#/, ''))).toEqual([
      'page=6',
      'page=8',
      'nameddest=section.3.10',
      'nameddest=subsection.6.4.1',
      'page=12',
    ]);
  });

  it('has an address for the section of every rule and every term', () => {
    const texts = [
      ...Object.values(ruleCatalog)
        .map(({ section }) => section)
        .filter((section) => section !== 'our own rule'),
      ...glossary.map(({ meaning }) => meaning),
    ];
    expect(texts.filter((text) => explainText(text).every(({ address }) => address === undefined))).toEqual([]);
  });

  it.each([
    ['Figure 8', /raft\.pdf#page=8$/],
    ['§9.3', /raft\.pdf#page=15$/],
    ['Figure 7', /raft\.pdf$/],
    ['Thesis §6.4.1', /PhD\.pdf#nameddest=subsection\.6\.4\.1$/],
    ['thesis Figure 3.7', /PhD\.pdf$/],
    ['thesis errata', /#updates-and-errata$/],
  ])('links %s to the thesis only if it names the thesis', (text, address) => {
    expect(sectionAddress(text)).toMatch(address);
    expect(explainText(text)).toEqual([{ text, address: sectionAddress(text) }]);
  });

  it('links the section that a rule varies, and nothing for a rule of our own', () => {
    expect(explainText('variant of thesis §6.4.1')).toEqual([
      { text: 'variant of ' },
      { text: 'thesis §6.4.1', address: sectionAddress('thesis §6.4.1') },
    ]);
    expect(explainText('our own rule')).toEqual([{ text: 'our own rule' }]);
  });
});
