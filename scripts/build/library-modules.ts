/** The files whose declarations programs get, without the parts that are marked as internal. */
export const libraryModules = {
  error: 'src/adapter/server/library/store-error.ts',
  methods: 'src/adapter/server/library/store-methods.ts',
  client: 'src/adapter/server/library/raft-client.ts',
  store: 'src/adapter/server/raft-store.ts',
};

/** The sources of `whitewater` and `whitewater/client`, by the name of their built files. */
export const libraryEntries = {
  'raft-store': libraryModules.store,
  client: 'src/adapter/server/library/client-entry.ts',
};
