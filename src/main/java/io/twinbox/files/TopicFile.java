package io.twinbox.files;

import com.google.common.io.CharStreams;
import com.google.common.primitives.Bytes;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Reads a project's files as UTF-8, whatever the locale. Files in other encodings are rejected,
 * because their non-ASCII letters would be garbled, and string comparisons would silently fail.
 */
public final class TopicFile {

  public static final char INVALID = '\0';

  private static final int MAX_MEGABYTES = 100;
  private static final String REMEDY = "Save the file as UTF-8.";
  private static final Pattern LONE_CARRIAGE_RETURN = Pattern.compile("\r(?!\n)");

  private TopicFile() {}

  /**
   * Returns a file's text without a byte-order mark, and with each lone \r replaced by \n. Throws a
   * {@link StartupException} if the file is missing or not UTF-8.
   */
  public static String read(Path file) {
    try (InputStream in = Snapshot.open(file)) {
      return read(file.toString(), in);
    } catch (NoSuchFileException e) {
      throw new StartupException(
          file, 1, "the file does not exist", "Create it or correct its name.");
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  static StartupException unreadable(Path file, IOException e) {
    return new StartupException(
        file,
        1,
        "the file cannot be read (%s)".formatted(e),
        "Let the user %s read it.".formatted(Permissions.user()));
  }

  public static String read(String file, InputStream in) throws IOException {
    byte[] content = bytes(file, in);
    if (Bytes.contains(content, (byte) 0)) {
      throw new StartupException(file, 1, "this file is saved as UTF-16", REMEDY);
    }
    return decode(file, content);
  }

  public static byte[] bytes(String file, InputStream in) throws IOException {
    byte[] content = in.readNBytes(MAX_MEGABYTES * 1_000_000 + 1);
    if (content.length > MAX_MEGABYTES * 1_000_000) {
      throw new StartupException(
          file, 1, "this file is larger than %d MB".formatted(MAX_MEGABYTES), "Shorten it.");
    }
    return content;
  }

  /** Returns a file's first 4 MB as Latin-1, which is enough to recognise the kind of file. */
  public static String beginning(Path file) {
    try (InputStream in = Snapshot.open(file)) {
      return new String(in.readNBytes(4_000_000), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Like {@link #read}, but also accepts UTF-16, for a file that only Twinbox itself reads. */
  public static String decode(String file, byte[] content) throws IOException {
    String text = CharStreams.toString(reader(new ByteArrayInputStream(content)));
    int invalid = text.indexOf(INVALID);
    if (invalid >= 0) {
      throw new StartupException(
          file,
          Finding.line(text, invalid),
          "this line is not UTF-8; the file may be saved as Windows-1252",
          REMEDY);
    }
    return LONE_CARRIAGE_RETURN.matcher(text).replaceAll("\n");
  }

  /**
   * Decodes UTF-8, or the UTF-16 that a byte order mark announces. An invalid byte becomes {@link
   * #INVALID} instead of an exception, so that the caller can say in which line it is.
   */
  public static Reader reader(InputStream bytes) throws IOException {
    BOMInputStream in =
        BOMInputStream.builder()
            .setInputStream(bytes)
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get();
    return new InputStreamReader(
        in,
        Charset.forName(in.hasBOM() ? in.getBOMCharsetName() : "UTF-8")
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .replaceWith(String.valueOf(INVALID)));
  }
}
