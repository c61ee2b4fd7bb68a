package io.paceline.sidecar.secrets;

import io.paceline.files.FollowedFile;
import io.paceline.secrets.KeyFileException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The agent's files of tokens and DNS update keys. Each is followed by itself; a reload only makes
 * that immediate, and reports the errors. Thread-safe.
 */
public final class FollowedSecrets {
  private final List<FollowedFile<?>> files = new CopyOnWriteArrayList<>();

  /**
   * Reads a file, and follows it from now on.
   *
   * @param what describes the file in messages
   * @param parser rejects a content by an {@link IllegalArgumentException} that does not show it
   */
  public <C, T> Supplier<T> follow(
      String what, FollowedFile.Source<C> source, Function<C, T> parser) throws IOException {
    FollowedFile<T> file =
        new FollowedFile<>(what, source, content -> parse(what, content, parser), System::nanoTime);
    files.add(file);
    return file;
  }

  private static <C, T> T parse(String what, C content, Function<C, T> parser)
      throws KeyFileException {
    try {
      return parser.apply(content);
    } catch (IllegalArgumentException e) {
      throw new KeyFileException(what + ": " + e.getMessage());
    }
  }

  public boolean isEmpty() {
    return files.isEmpty();
  }

  /** Reads all files now. Returns one message for each that is unusable. */
  public List<String> reload() {
    return files.stream().flatMap(file -> file.reload().stream()).toList();
  }
}
