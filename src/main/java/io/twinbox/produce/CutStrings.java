package io.twinbox.produce;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Truncates long strings in a JSON stream while reading, so that they cannot fill the heap. */
final class CutStrings extends FilterInputStream {

  private final int maxLength;
  private boolean inString;
  private boolean isCut;
  private int length;

  /** The number of hex digits left in the current Unicode escape, or -1 after a backslash. */
  private int escape;

  /** Limits strings to {@code maxLength} UTF-8 bytes. An escape sequence counts as one byte. */
  CutStrings(InputStream json, int maxLength) {
    super(json);
    this.maxLength = maxLength;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] buffer, int offset, int most) throws IOException {
    int kept = 0;
    while (kept == 0 && most > 0) {
      int read = in.read(buffer, offset, most);
      if (read < 0) {
        return -1;
      }
      for (int i = offset; i < offset + read; i++) {
        if (keeps(buffer[i])) {
          buffer[offset + kept++] = buffer[i];
        }
      }
    }
    return kept;
  }

  private boolean keeps(byte next) {
    if (escape != 0) {
      escape = escape > 0 ? escape - 1 : next == 'u' ? 4 : 0;
    } else if (next == '"') {
      inString = !inString;
      isCut = false;
      length = 0;
    } else if (inString) {
      boolean continuesCharacter = (next & 0xC0) == 0x80;
      isCut |= length++ >= maxLength && !continuesCharacter;
      escape = next == '\\' ? -1 : 0;
    }
    return !isCut;
  }
}
