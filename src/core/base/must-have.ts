/** An issue of a schema whose error leaves out the value that was found. */
export interface ValuelessIssue {
  readonly hidesValue?: boolean;
}

/**
 * The message of a check for a part that is missing or wrong. The whole value would explain nothing, and it can be a
 * secret. valibot takes only a string from a message, so this marks the issue itself.
 */
export function mustHave(part: string): (issue: object) => string {
  return (issue) => {
    Object.assign(issue, { hidesValue: true } satisfies ValuelessIssue);
    return `must have ${part}`;
  };
}
