import { Download } from 'lucide-react';
import { useState } from 'react';
import { pluralize } from '../../../core/base/text.ts';
import type { Gap } from '../../../exam/core/exam.ts';
import { examRules } from '../../../exam/core/rules/exam-rules.ts';
import { Button } from '../../widgets/button.tsx';
import { download } from '../../widgets/download.ts';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { Translatable } from '../../widgets/translatable.tsx';

const MAPPING_NAME = 'names.json';

/** Opens the rules that a partial exam leaves out, and the mapping file that would make it complete. */
export function GapButton({ gap, hasEditor }: { readonly gap: Gap; readonly hasEditor: boolean }) {
  const [isOpen, setOpen] = useState(false);
  const { reason, rules, mappingFile } = gap;
  return (
    <>
      <Button onClick={() => setOpen(true)}>What is not judged?</Button>
      <ModalDialog isOpen={isOpen} setOpen={setOpen} title="The exam is partial" lead={reason}>
        <div className="exam-gap">
          {mappingFile !== undefined && (
            <>
              <Translatable as="p">
                {hasEditor ? 'Use the names of the paper in your messages. Or complete' : 'Complete'} this file, and run{' '}
                <code>whitewater test</code> with <code>--mapping {MAPPING_NAME}</code>.
              </Translatable>
              <pre>{mappingFile}</pre>
              <Button icon={Download} onClick={() => download(MAPPING_NAME, 'application/json', [mappingFile])}>
                Save {MAPPING_NAME}
              </Button>
            </>
          )}
          {rules.length > 0 && (
            <details>
              <summary>
                <Translatable>{pluralize(rules.length, 'rule is', 'rules are')} not judged</Translatable>
              </summary>
              <ul className="note">
                {rules.map((id) => (
                  <Translatable key={id} as="li">
                    {examRules[id].rule}
                  </Translatable>
                ))}
              </ul>
            </details>
          )}
        </div>
      </ModalDialog>
    </>
  );
}
