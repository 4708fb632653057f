import { useEffect, useState } from 'react';

/** Increases whenever a person comes back to this tab or window, for example after closing another. */
export function useReturnCount(): number {
  const [count, setCount] = useState(0);
  useEffect(() => {
    const note = (): void => setCount((before) => before + 1);
    addEventListener('focus', note);
    return () => removeEventListener('focus', note);
  }, []);
  return count;
}
