package io.paceline.gossip.internal.storage;

import io.paceline.catalog.Bytes;
import io.paceline.common.KeyFileException;
import io.paceline.common.internal.files.SecretFile;
import io.paceline.gossip.internal.wire.KeyringFile;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Reads a gossip key file, which is a {@link SecretFile} in the {@link KeyringFile} format. */
public final class KeyFile {
  /** Matches Base64 with its padding, which tells a key of 16 or 32 bytes from a path. */
  private static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{16,}={1,2}");

  private KeyFile() {}

  /** Returns the keys, primary key first. The list is never empty. */
  public static List<Bytes> read(Path file) throws KeyFileException {
    // Other errors name the file, which would put the key into the log.
    if (KEY.matcher(file.toString().replace(File.separatorChar, '/')).matches()
        && !Files.exists(file)) {
      throw new KeyFileException(
          "could not use key file: its name looks like a key; put the key into a file, and give that file's path");
    }
    return parse("key file " + file, SecretFile.read("key file", file));
  }

  /**
   * Parses the content of a key file.
   *
   * @param source where the text came from, for error messages
   */
  public static List<Bytes> parse(String source, String text) throws KeyFileException {
    try {
      return KeyringFile.parse(text).keys();
    } catch (IllegalArgumentException e) {
      throw new KeyFileException(
          "could not use "
              + source
              + ": "
              + e.getMessage()
              + "; it must be a JSON array of base64 keys, the primary first, or one such key");
    }
  }
}
