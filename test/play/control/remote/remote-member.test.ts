import { expect, it } from 'vitest';
import {
  type MemberFactory,
  type PageMember,
  RemoteMember,
} from '../../../../src/play/control/remote/remote-member.ts';
import type { ClusterIntroduction, RemoteNodes } from '../../../../src/play/control/remote/remote-nodes.ts';
import { defaultRunConfig } from '../../../../src/core/timeline/run/run.ts';

/** Nodes that accept every new member. */
const nodes = {
  join: async () => undefined,
  part: () => undefined,
  tell: () => undefined,
  listCutsFrom: () => [],
  world: undefined,
} as unknown as RemoteNodes;

it('a page that leaves its cluster while its own node starts waits for the start and then stops the node', async () => {
  let begin = (): void => undefined;
  const stopped: string[] = [];
  const member = (node: string): PageMember =>
    ({ node, setSlowMotion: () => undefined, stop: async () => void stopped.push(node) }) as unknown as PageMember;
  const factory: MemberFactory = {
    remembered: () => 'n30',
    forget: async () => undefined,
    start: (node) =>
      new Promise((resolve) => {
        begin = () => resolve(member(node));
      }),
  };
  const introduction = { cluster: 'c', config: defaultRunConfig } as ClusterIntroduction;
  const own = new RemoteMember({ nodes, introduction, factory, onFailure: () => undefined });
  const starting = own.start('n30');
  await expect(own.start('n31')).rejects.toThrow('This page is a member already.');
  const stopping = own.stop();
  begin();
  expect(await starting).toBe('n30');
  await stopping;
  expect(stopped).toEqual(['n30']);
  expect(own.node).toBeUndefined();
});

it('a page runs no node of an earlier cluster with the same name', () => {
  const factory = { remembered: (cluster: string) => (cluster === 'new' ? undefined : 'n30') } as MemberFactory;
  const remembered = ['old', 'new'].map((clusterId) => {
    const introduction = { cluster: 'c', config: defaultRunConfig, unsupported: {} };
    return new RemoteMember({ nodes: { clusterId } as RemoteNodes, introduction, factory, onFailure: () => undefined })
      .remembered;
  });
  expect(remembered).toEqual(['n30', undefined]);
});
