import { type Phrase, say } from '../../model/phrase.ts';
import { change, look, type Step } from '../../model/step.ts';
import type { TlsFault } from '../../read/outputs/tls-fault.ts';

/** The two ends of a connection, and the options that give the client its CA and its own certificate. */
const connections = {
  etcd: { client: 'client', server: 'server', authority: '--cacert of etcdctl', own: '--cert and --key of etcdctl' },
  kubernetes: { client: 'client', server: 'API server', authority: 'the kubeconfig', own: 'the kubeconfig' },
  hashicorp: {
    client: 'client',
    server: 'server',
    authority: '-ca-cert (in Consul -ca-file)',
    own: '-client-cert and -client-key',
  },
  join: {
    client: 'joining server',
    server: 'leader',
    authority: '-leader-ca-cert=@FILE',
    own: '-leader-client-cert=@FILE and -leader-client-key=@FILE',
  },
} as const;

export type Connection = keyof typeof connections;

interface Explanation {
  readonly text: Phrase;
  readonly step: Step<Phrase>;
}

export function explainTls(fault: TlsFault, connection: Connection): Explanation {
  const { client, server, authority, own } = connections[connection];
  const explanations: Readonly<Record<TlsFault, Explanation>> = {
    'unknown-authority': {
      text: say`The ${[client]} does not trust the CA of the ${[server]}.`,
      step: change(say`Pass the certificate of that CA with ${[authority]}, and try again.`),
    },
    expired: {
      text: say`By the clock of the ${[client]}, the certificate of the ${[server]} or of its CA has expired or is not yet valid.`,
      step: change(say`Check that clock. If it is right, renew the certificate.`),
    },
    'wrong-name': {
      text: say`The certificate of the ${[server]} does not list the name or address that the ${[client]} has used.`,
      step: change(say`Use one of its subject alternative names, or issue it again with the missing one.`),
    },
    'client-certificate': {
      text: say`The ${[server]} wants a certificate from the ${[client]}, and got none that it accepts.`,
      step: change(say`Pass a valid certificate and its key with ${[own]}. The ${[server]} must trust its CA.`),
    },
    'plain-server': {
      text: say`The ${[client]} uses TLS, but the ${[server]} does not on that port.`,
      step: look(say`Check the port. If the ${[server]} should run without TLS, its address begins with http://.`),
    },
    'plain-client': {
      text: say`The ${[server]} uses TLS, but the ${[client]} does not.`,
      step: change(say`Begin the address of the ${[server]} with https://, and try again.`),
    },
  };
  return explanations[fault];
}
