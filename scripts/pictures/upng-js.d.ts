// Types for the parts of upng-js that scripts/pictures/picture.ts uses. The package has none.
declare module 'upng-js' {
  interface Image {
    readonly width: number;
    readonly height: number;
  }
  const UPNG: {
    decode(png: ArrayBufferLike | Uint8Array): Image;
    /** The pixels of each frame: 4 bytes each (red, green, blue, alpha). */
    toRGBA8(image: Image): ArrayBuffer[];
    /** `colors`: the size of the palette, 0 for all colours. `delays`: how long each frame is shown, milliseconds. */
    encode(frames: ArrayBuffer[], width: number, height: number, colors: number, delays: number[]): ArrayBuffer;
  };
  export default UPNG;
}
