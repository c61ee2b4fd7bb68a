package io.paceline.http.internal.routing;

import io.paceline.catalog.Bytes;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;

/**
 * Buffers a UTF-8 response body, using at most twice its size in memory. It throws an {@link
 * HttpProblem} as soon as the body exceeds a limit. Not thread-safe.
 */
final class BodyWriter extends Writer {
  private static final int CHUNK_CHARS = 16 << 10;

  /** The hard limit on body size, well below the JVM's maximum array size. */
  static final long MAX_BYTES = 1 << 30;

  private final long maxBytes;
  private final StringBuilder pending = new StringBuilder();
  private final List<Bytes> chunks = new ArrayList<>();
  private int size;

  BodyWriter(long maxBytes) {
    this.maxBytes = Math.min(maxBytes, MAX_BYTES);
  }

  @Override
  public void write(int character) {
    pending.append((char) character);
    encodeIfFull();
  }

  @Override
  public void write(String text, int offset, int length) {
    // A whole string is copied as an array, but a range one character at a time.
    pending.append(text.substring(offset, offset + length));
    encodeIfFull();
  }

  @Override
  public void write(char[] text, int offset, int length) {
    pending.append(text, offset, length);
    encodeIfFull();
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}

  Bytes body() {
    encode();
    if (chunks.size() == 1) {
      return chunks.getFirst();
    }
    byte[] body = new byte[size];
    int offset = 0;
    for (Bytes chunk : chunks) {
      chunk.copyTo(body, offset);
      offset += chunk.size();
    }
    return Bytes.wrap(body);
  }

  private void encodeIfFull() {
    int length = pending.length();
    if (length >= CHUNK_CHARS && !Character.isHighSurrogate(pending.charAt(length - 1))) {
      encode();
    }
  }

  private void encode() {
    Bytes chunk = Bytes.utf8(pending.toString());
    pending.setLength(0);
    chunks.add(chunk);
    size += chunk.size();
    if (size > maxBytes) {
      throw new HttpProblem(
          503,
          ("The response exceeds the %s bytes for which this agent has memory;"
                  + " ask for fewer services, or give the agent more memory")
              .formatted(maxBytes));
    }
  }
}
