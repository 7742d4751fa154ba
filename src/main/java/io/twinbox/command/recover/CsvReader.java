package io.twinbox.command.recover;

import io.twinbox.files.TopicFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Splits CSV into cells. Unlike COPY and CSV libraries, it keeps unquoted JSON in one cell. Error
 * messages never quote the file, because it holds an external service's responses.
 */
final class CsvReader {

  /**
   * A row of a CSV file.
   *
   * @param line the number of the line on which the row starts
   * @param padded the positions of the unquoted cells that had leading or trailing spaces
   */
  record Row(long line, List<String> cells, Set<Integer> padded) {}

  /** Three times the largest response under the default settings. */
  private static final int MAX_ROW_LENGTH = 30_000_000;

  private static final int MAX_COLUMNS = 20_000;

  private static final int END = -1;
  private static final int BYTE_ORDER_MARK = 0xFEFF;

  private final Reader text;
  private String separators;
  private long line = 1;
  private long rowLine;
  private int rowLength;
  private int next;

  CsvReader(InputStream file) throws IOException {
    text = new BufferedReader(TopicFile.reader(file));
    next = text.read();
    forgetSeparator();
  }

  void forgetSeparator() {
    separators = ",;\t|";
  }

  /** Returns the next row that is not blank, or null at the end. */
  Row read() throws IOException {
    while (next != END) {
      rowLine = line;
      rowLength = 0;
      // Skip a byte order mark on any row, because the input may be several concatenated files.
      if (next == BYTE_ORDER_MARK) {
        take();
      }
      Row row = new Row(line, new ArrayList<>(), new HashSet<>());
      row.cells.add(cell(row));
      while (!isEndOfLine()) {
        if (row.cells.size() == MAX_COLUMNS) {
          throw error(rowLine, "has more than 20,000 columns. Each call needs a line of its own");
        }
        separators = String.valueOf(take());
        row.cells.add(cell(row));
      }
      take();
      if (!row.cells.stream().allMatch(String::isBlank)) {
        return row;
      }
    }
    return null;
  }

  private String cell(Row row) throws IOException {
    StringBuilder cell = new StringBuilder(spaces());
    if (next == '"') {
      return quoted();
    }
    boolean isJson = next == '{' || next == '[';
    if (isJson) {
      appendJson(cell);
    }
    while (!isEndOfCell()) {
      cell.append(take());
    }
    String stripped = cell.toString().strip();
    if (!isJson && stripped.length() < cell.length()) {
      row.padded.add(row.cells.size());
    }
    return stripped;
  }

  private String quoted() throws IOException {
    StringBuilder cell = new StringBuilder();
    take();
    while (next != END) {
      char character = take();
      if (character == '"' && next != '"') {
        spaces();
        if (!isEndOfCell()) {
          throw error(
              rowLine, "has text after a closing quote. Inside quotes, write each quote twice");
        }
        return cell.toString();
      }
      cell.append(character == '"' ? take() : character);
    }
    throw error(rowLine, "has a quote that is never closed. The file may be cut off");
  }

  private void appendJson(StringBuilder cell) throws IOException {
    int depth = 0;
    boolean inString = false;
    boolean escaped = false;
    do {
      if (isEndOfLine()) {
        throw error(
            rowLine,
            "has JSON that does not end on that line. The file may be cut off. Otherwise put the response in quotes");
      }
      char character = take();
      cell.append(character);
      inString ^= character == '"' && !escaped;
      escaped = character == '\\' && !escaped;
      if (!inString && "{[]}".indexOf(character) >= 0) {
        depth += character == '{' || character == '[' ? 1 : -1;
      }
    } while (depth > 0);
  }

  private String spaces() throws IOException {
    StringBuilder spaces = new StringBuilder();
    while (next == ' ') {
      spaces.append(take());
    }
    return spaces.toString();
  }

  private boolean isEndOfLine() {
    return next == END || next == '\n' || next == '\r';
  }

  private boolean isEndOfCell() {
    return isEndOfLine() || separators.indexOf(next) >= 0;
  }

  private char take() throws IOException {
    if (next == TopicFile.INVALID) {
      throw error(line, "is not text in UTF-8. Save the file as \"CSV UTF-8\"");
    }
    if (++rowLength > MAX_ROW_LENGTH) {
      throw error(
          rowLine,
          "begins a row of more than 30 million characters. It may have a quote that is never closed");
    }
    char character = (char) next;
    next = next == END ? END : text.read();
    if (character == '\n' || (character == '\r' && next != '\n')) {
      line++;
    }
    return character;
  }

  static IllegalArgumentException error(long line, String problem) {
    return new IllegalArgumentException("Line %d of the export %s.".formatted(line, problem));
  }
}
