import { expect, it } from 'vitest';
import { parseConfig } from '../../../../src/adapter/server/config/read-config.ts';

function warningsOf(fields: object, environment: Record<string, string> = {}): readonly string[] {
  const read = parseConfig(JSON.stringify({ nodes: { n1: '127.0.0.1:4101' }, ...fields }), 'cluster.yml', environment);
  if ('error' in read) throw new Error(read.error);
  return read.config.warnings ?? [];
}

it.each(['$NAME', 'prod-${NAME}', '$(NAME)', '%NAME%', '$env:NAME', '$NAME/raft', 'prod-$NAME', '{{NAME}}'])(
  '%s gets a warning that names the field and does not show the value',
  (form) => {
    const text = form.replace('NAME', 'ORDERS_CLUSTER_TOKEN');
    for (const field of ['token', 'peerSecret', 'data']) {
      const warnings = warningsOf({ [field]: text });
      expect(warnings).toEqual([expect.stringMatching(`^cluster.yml:1:\\d+: ${field} seems to name a variable`)]);
      expect(warnings.join()).not.toContain('ORDERS');
    }
  },
);

it('A path of TLS gets the warning too', () => {
  expect(warningsOf({ tls: { cert: '{id}.pem', key: '${KEY}', ca: 'ca.pem' } })).toEqual([
    expect.stringContaining('tls.key'),
  ]);
});

it('A replaced variable, an overridden field and a random secret get no warning', () => {
  const fields = { token: '${OURS}', data: '$HOME/raft', peerSecret: 'x7$Kq9%a!b%Zr$2mPw' };
  expect(warningsOf(fields, { OURS: '$ORDERS_CLUSTER_TOKEN', WHITEWATER_DATA: 'raft' })).toEqual([]);
});
