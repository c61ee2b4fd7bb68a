package io.paceline.gossip.cluster;

import com.google.auto.value.AutoValue;
import io.paceline.common.internal.collect.OrderedMap;
import java.util.List;
import java.util.Map;

/** The result of a key operation, such as {@code GossipNode.installKey}. Immutable. */
@AutoValue
public abstract class KeyringReport {

  KeyringReport() {}

  /** Creates a report. The collections are copied. */
  public static KeyringReport of(
      List<String> responded,
      List<String> unresponsive,
      Map<String, String> errors,
      Map<String, Integer> keyCounts,
      Map<String, Integer> primaryKeyCounts) {
    return new AutoValue_KeyringReport(
        List.copyOf(responded),
        List.copyOf(unresponsive),
        OrderedMap.copyOf(errors),
        OrderedMap.copyOf(keyCounts),
        OrderedMap.copyOf(primaryKeyCounts));
  }

  /** Returns whether the operation succeeded on every member. */
  public final boolean isComplete() {
    return unresponsive().isEmpty() && errors().isEmpty();
  }

  /** Returns the members that responded, with or without an error, in order of arrival. */
  public abstract List<String> responded();

  /**
   * Returns the names of the alive or leaving members that did not respond. They may lack the key.
   */
  public abstract List<String> unresponsive();

  /** Returns the reported error messages, keyed by member name, in order of arrival. */
  public abstract Map<String, String> errors();

  /**
   * Returns a map from each Base64-encoded key to the number of members that have it installed.
   * Populated only when listing keys.
   */
  public abstract Map<String, Integer> keyCounts();

  /**
   * Returns a map from each Base64-encoded key to the number of members that use it as their
   * primary key. Populated only when listing keys.
   */
  public abstract Map<String, Integer> primaryKeyCounts();

  /** Returns a summary with member counts. The keys are omitted, because they are secrets. */
  @Override
  public final String toString() {
    return "KeyringReport[responded=%s, errors=%s, unresponsive=%s]"
        .formatted(responded().size(), errors().size(), unresponsive().size());
  }
}
