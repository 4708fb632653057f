import type { LucideIcon } from 'lucide-react';
import type { ComponentProps } from 'react';

interface ButtonProps extends ComponentProps<'button'> {
  /** `primary` for the one filled button of a view, `quiet` for a button without a border, `link` for one within a sentence. */
  readonly look?: 'primary' | 'quiet' | 'link' | undefined;
  /** Drawn before the label. */
  readonly icon?: LucideIcon | undefined;
}

/** A button of the page. It submits a form only with the type `submit`. */
export function Button({ look, icon: Icon, className, children, ...props }: ButtonProps) {
  return (
    <button type="button" className={['button', look, className].filter(Boolean).join(' ')} {...props}>
      {Icon && <Icon size={16} aria-hidden="true" />}
      {children}
    </button>
  );
}

interface IconButtonProps extends Omit<ButtonProps, 'children'> {
  readonly icon: LucideIcon;
  /** The name for screen readers, and the tooltip unless `title` is given. */
  readonly label: string;
}

/** A square button that shows only an icon. */
export function IconButton({ icon: Icon, label, look = 'quiet', className = '', ...props }: IconButtonProps) {
  return (
    <Button look={look} className={`icon-button ${className}`} aria-label={label} title={label} {...props}>
      <Icon size={18} aria-hidden="true" />
    </Button>
  );
}
