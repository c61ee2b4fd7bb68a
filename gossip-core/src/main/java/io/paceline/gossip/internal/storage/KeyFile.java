package io.paceline.gossip.internal.storage;

import io.paceline.catalog.Bytes;
import io.paceline.common.KeyFileException;
import io.paceline.common.internal.files.SecretFile;
import io.paceline.gossip.internal.wire.KeyringFile;
import java.nio.file.Path;
import java.util.List;

/** Reads a gossip key file, which is a {@link SecretFile} in the {@link KeyringFile} format. */
public final class KeyFile {
  private KeyFile() {}

  /** Returns the keys, primary key first. The list is never empty. */
  public static List<Bytes> read(Path file) throws KeyFileException {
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
