/** The files whose declarations programs get, without the parts that are marked as internal. `store` is the entry. */
export const libraryModules = {
  error: 'src/server/library/store-error.ts',
  methods: 'src/server/library/store-methods.ts',
  client: 'src/server/library/raft-client.ts',
  store: 'src/server/raft-store.ts',
};
