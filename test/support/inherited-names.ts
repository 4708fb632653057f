/** Keys that get lost, or seem to exist, where they become the properties of a plain object. */
export const inheritedNames: readonly string[] = ['constructor', '__proto__', 'prototype', 'toString', 'toJSON'];
