package io.paceline.sidecar.agent;

import io.paceline.catalog.Bytes;
import io.paceline.common.KeyFileException;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.storage.KeyFile;
import io.paceline.gossip.internal.wire.KeyFingerprint;
import io.paceline.internal.settings.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Compares the configured gossip keys with those in use. A running agent does not need its key
 * file, so a difference would otherwise show only when a new host cannot join. Thread-safe.
 *
 * @param file the key file, or empty if the keys come from the environment or there are none
 */
record ConfiguredKeys(Optional<Path> file, DefaultGossipNode node) {
  /** Reads the key file again, and returns what is wrong with it. */
  Optional<String> warning() {
    List<Bytes> atStart = node.configuredKeys();
    List<Bytes> inUse = node.keysInUse();
    List<Bytes> configured;
    try {
      // A pipe can be read only once.
      configured = file.filter(Files::isRegularFile).isEmpty() ? atStart : KeyFile.read(file.get());
    } catch (KeyFileException e) {
      return Optional.of(e.getMessage() + "; the agent would not start with this file");
    }
    // Other keys in use do no harm: a rotation begins by installing one.
    if (configured.isEmpty()
        || (configured.getFirst().equals(inUse.getFirst()) && inUse.containsAll(configured))) {
      return Optional.empty();
    }
    String source = file.map(path -> "the key file " + path).orElse(Settings.KEY.variable());
    String difference =
        configured.getFirst().equals(inUse.getFirst())
            ? "it has a key that the agent does not accept"
            : "it has the key %s, but the agent uses %s"
                .formatted(
                    KeyFingerprint.of(configured.getFirst()), KeyFingerprint.of(inUse.getFirst()));
    return Optional.of(
        configured.equals(atStart)
            ? "%s is older than the last key rotation: %s; replace it with the current key, which new hosts need"
                .formatted(source, difference)
            : "%s has changed, and needs a restart: %s; unless all members get the new file, put the current key back"
                .formatted(source, difference));
  }
}
