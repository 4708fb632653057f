import { usePlayground } from '../../state/hooks.ts';
import { PlainRequestLine } from './request-line.tsx';

const MAX_REQUESTS = 3;

/** The latest requests for a story, newest first, as many as fit: one sentence each, in large type. */
export function PlainRequests() {
  const requests = usePlayground(({ view }) => view.requests);
  return (
    <ul className="plain-requests" aria-label="Requests, newest first">
      {requests.size === 0 && <li>No request yet.</li>}
      {requests
        .slice(-MAX_REQUESTS)
        .reverse()
        .toArray()
        .map((request) => (
          <PlainRequestLine key={request.requestId} request={request} />
        ))}
    </ul>
  );
}
