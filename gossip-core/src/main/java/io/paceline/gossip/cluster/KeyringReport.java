package io.paceline.gossip.cluster;

import com.google.auto.value.AutoValue;
import io.paceline.collect.OrderedMap;
import java.util.List;
import java.util.Map;

/** The result of an operation of {@code ClusterKeyring}. Immutable. */
@AutoValue
public abstract class KeyringReport {

  KeyringReport() {}

  /** A report; the collections are copied. */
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

  /** Whether the operation succeeded on every member. */
  public final boolean isComplete() {
    return unresponsive().isEmpty() && errors().isEmpty();
  }

  /** The members that responded, with or without an error, in order of arrival. */
  public abstract List<String> responded();

  /** The alive or leaving members that did not respond, by name. They may lack the key. */
  public abstract List<String> unresponsive();

  /** The error message of each member on which the operation failed, in order of arrival. */
  public abstract Map<String, String> errors();

  /** How many members have each key, by its base64 text; only after a listing. */
  public abstract Map<String, Integer> keyCounts();

  /** How many members encrypt with each key, by its base64 text; only after a listing. */
  public abstract Map<String, Integer> primaryKeyCounts();

  /** Omits the keys, which are secrets. */
  @Override
  public final String toString() {
    return "KeyringReport[responded=%s, errors=%s, unresponsive=%s]"
        .formatted(responded(), errors(), unresponsive());
  }
}
