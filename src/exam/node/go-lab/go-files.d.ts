/** The bundler includes the text of the file. */
declare module '*.go?raw' {
  const text: string;
  export default text;
}
