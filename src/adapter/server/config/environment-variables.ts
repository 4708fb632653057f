/** The environment variables of a node. They override cluster.yml. */
export const environmentVariables = {
  WHITEWATER_CLUSTER: 'name of the cluster',
  WHITEWATER_DATA: 'data folder',
  WHITEWATER_TOKEN: 'token of the cluster',
  WHITEWATER_PEER_SECRET: 'secret by which the nodes recognise each other',
  WHITEWATER_TLS_CERT: 'certificate (PEM file)',
  WHITEWATER_TLS_KEY: 'private key (PEM file)',
  WHITEWATER_TLS_CA: 'CA certificate (PEM file)',
  WHITEWATER_ORIGINS: 'origins of other websites that may send requests, separated by commas',
  WHITEWATER_NODES_IN_CONTAINER: 'number of nodes that share the memory limit of the container (default: 1)',
  WHITEWATER_LOG_LEVEL: 'log level on standard error: error, warn, info (default), debug or silent',
} as const;
