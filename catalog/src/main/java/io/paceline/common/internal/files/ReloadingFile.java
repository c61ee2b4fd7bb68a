package io.paceline.common.internal.files;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value loaded from files that may be replaced at runtime, such as a token or certificates. If
 * the files become unusable, the problem is logged once and the last valid value stays in use.
 *
 * <p>Thread-safe. There is no background thread. Instead, a caller of {@link #get} reads the files,
 * at most once a second. Other callers do not wait for the read.
 */
public final class ReloadingFile<T> implements Supplier<T> {
  /*
   * Contents are compared, because neither file events nor modification times show every change:
   * Kubernetes swaps a symbolic link to a parent directory, and `cp -p` keeps the time.
   */
  private static final Logger log = LoggerFactory.getLogger(ReloadingFile.class);

  private static final long INTERVAL_NANOS = 1_000_000_000;

  private static final Object NO_CONTENT = new Object();

  /** Reads the files. Error messages include the file name, but never its contents. */
  @FunctionalInterface
  public interface Source<C> {
    C read() throws IOException;
  }

  /** Parses the file contents. It is called only when they have changed. */
  @FunctionalInterface
  public interface Parser<C, T> {
    T parse(C content) throws IOException;
  }

  private record Version<T>(Object content, T value) {}

  private final String what;
  private final Parser<Version<T>, Version<T>> nextVersion;
  private final LongSupplier nanoTime;
  private final AtomicLong readNanos;

  private volatile Version<T> version;
  private @Nullable String loggedProblem; // guarded by this

  /**
   * Reads the files for the first time.
   *
   * @param what describes the files in the log
   * @param source reads the contents, which are compared with {@code equals}
   * @throws IOException if the files are unusable
   */
  public <C> ReloadingFile(
      String what, Source<C> source, Parser<C, T> parser, LongSupplier nanoTime)
      throws IOException {
    this(what, source, parser, nanoTime, firstVersion(source, parser));
  }

  /**
   * Watches files that may be unusable initially, and uses the fallback value until they are fixed.
   * The first {@link #reload} logs the problem.
   */
  public static <C, T> ReloadingFile<T> orElse(
      T fallback, String what, Source<C> source, Parser<C, T> parser, LongSupplier nanoTime) {
    try {
      return new ReloadingFile<>(what, source, parser, nanoTime);
    } catch (IOException _) {
      return new ReloadingFile<>(
          what, source, parser, nanoTime, new Version<>(NO_CONTENT, fallback));
    }
  }

  private <C> ReloadingFile(
      String what, Source<C> source, Parser<C, T> parser, LongSupplier nanoTime, Version<T> first) {
    this.what = what;
    this.nextVersion =
        last -> {
          C content = source.read();
          return last.content.equals(content)
              ? last
              : new Version<>(content, parser.parse(content));
        };
    this.nanoTime = nanoTime;
    this.readNanos = new AtomicLong(nanoTime.getAsLong());
    this.version = first;
  }

  /**
   * Reads the initial version, retrying once if parsing fails and the files have changed in the
   * meantime. A renewal replaces the files one at a time, so a read may see a mix of old and new
   * files.
   */
  private static <C, T> Version<T> firstVersion(Source<C> source, Parser<C, T> parser)
      throws IOException {
    C first = source.read();
    try {
      return new Version<>(first, parser.parse(first));
    } catch (IOException e) {
      C second = source.read();
      if (second.equals(first)) {
        throw e;
      }
      return new Version<>(second, parser.parse(second));
    }
  }

  /** Returns the last valid value. */
  @Override
  public T get() {
    long nowNanos = nanoTime.getAsLong();
    long lastNanos = readNanos.get();
    if (nowNanos - lastNanos >= INTERVAL_NANOS && readNanos.compareAndSet(lastNanos, nowNanos)) {
      reload();
    }
    return version.value;
  }

  /** Rereads the files immediately. Returns an error message if they are unusable. */
  @SuppressWarnings("ReferenceEquality") // unchanged content yields the same instance
  public synchronized Optional<String> reload() {
    try {
      Version<T> next = nextVersion.parse(version);
      if (next != version) {
        version = next;
        log.info("reloaded {}", what);
      }
      loggedProblem = null;
      return Optional.empty();
    } catch (IOException e) {
      String problem = String.valueOf(e.getMessage());
      if (!problem.equals(loggedProblem)) {
        loggedProblem = problem;
        if (version.content == NO_CONTENT) {
          log.error("continuing without {} until it is corrected: {}", what, problem);
        } else {
          log.warn("could not reload {}; keeping the previous content: {}", what, problem);
        }
      }
      return Optional.of(problem);
    }
  }
}
