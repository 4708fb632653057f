import type { ComponentProps } from 'react';

interface ButtonProps extends ComponentProps<'button'> {
  /** `primary` for what most people want next, `quiet` for a button without a border. */
  readonly look?: 'primary' | 'quiet' | undefined;
}

/** A button of the page. It submits a form only with the type `submit`. */
export function Button({ look, className, ...props }: ButtonProps) {
  return <button type="button" className={['button', look, className].filter(Boolean).join(' ')} {...props} />;
}
