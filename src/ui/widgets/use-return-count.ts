import { useEffect, useState } from 'react';

/** The next tab gets the focus before a closed one has released its locks. Real milliseconds. */
const CLOSING_MS = 1_500;

/** Increases whenever a person comes back to this tab or window, for example after closing another, and again a moment later. */
export function useReturnCount(): number {
  const [count, setCount] = useState(0);
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const increase = (): void => setCount((before) => before + 1);
    const note = (): void => {
      increase();
      clearTimeout(timer);
      timer = setTimeout(increase, CLOSING_MS);
    };
    addEventListener('focus', note);
    return () => {
      clearTimeout(timer);
      removeEventListener('focus', note);
    };
  }, []);
  return count;
}
