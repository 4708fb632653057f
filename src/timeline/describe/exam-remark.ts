/** Begins the remark of a timeline that ends with a failure of the exam. */
export const EXAM_REMARK = 'The exam has found: ';
