/** How sentences refer to the node that decides. The fields have the names of the words in the third person. */
export interface Voice {
  readonly it: string;
  readonly It: string;
  readonly its: string;
  readonly Its: string;
  /** Without a noun after it. */
  readonly itsOwn: string;
  readonly itself: string;
  readonly is: string;
  readonly has: string;
  /** The ending of a regular verb. */
  readonly s: string;
  readonly applies: string;
}

export const thirdPerson: Voice = {
  it: 'it',
  It: 'It',
  its: 'its',
  Its: 'Its',
  itsOwn: 'its own',
  itself: 'itself',
  is: 'is',
  has: 'has',
  s: 's',
  applies: 'applies',
};

/** For a student who plays the node. Only the unbroken rules for the messages of Figure 2 have this voice. */
export const secondPerson: Voice = {
  it: 'you',
  It: 'You',
  its: 'your',
  Its: 'Your',
  itsOwn: 'yours',
  itself: 'yourself',
  is: 'are',
  has: 'have',
  s: '',
  applies: 'apply',
};
