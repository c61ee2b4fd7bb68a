package io.paceline.gossip.internal.replication;

import static java.util.Comparator.comparingInt;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.NodePlaceholder;
import io.paceline.gossip.internal.wire.MsgpackWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Shorter forms of an instance, for a record that has outgrown its limit since it was registered.
 * Peers must learn that an instance takes no traffic, even if they learn less about it meanwhile.
 */
final class ShortRecords {
  private ShortRecords() {}

  static ServiceInstance withoutOutputs(ServiceInstance instance) {
    return withChecks(instance, check -> check.toBuilder().output("").build());
  }

  /**
   * Returns what must fit the limits: the instance without outputs, drain and maintenance mode. A
   * long reason for maintenance counts in the record of its owner, so that reasons stay bounded.
   */
  static ServiceInstance asRegistered(ServiceInstance instance) {
    List<CheckReport> checks =
        instance.checks().stream().filter(check -> !isExempt(instance, check)).toList();
    return withoutOutputs(
        InstanceBuilder.from(instance).notDraining().checkReports(checks).build());
  }

  private static boolean isExempt(ServiceInstance instance, CheckReport check) {
    boolean isCopy =
        check.isNodeCheck()
            && instance.externalNode().isEmpty()
            && !NodePlaceholder.isOfMember(instance);
    return check.isMaintenance()
        && (isCopy || check.notes().length() <= CheckReport.MAX_OUTPUT_BYTES);
  }

  /**
   * Returns an instance that drains or is in maintenance mode, without its outputs and notes. If
   * its record is still too large, it also loses its longest metadata entries or tags.
   */
  static ServiceInstance shortest(ServiceInstance instance) {
    ServiceInstance rest =
        withChecks(instance, check -> check.toBuilder().output("").notes("").build());
    int excess = RecordCodec.encode(rest).size() - CatalogLimits.RECORD_BYTES;
    Map<String, String> meta = new LinkedHashMap<>(rest.meta());
    List<String> tags = new ArrayList<>(rest.tags());
    List<Text> texts = new ArrayList<>();
    meta.forEach((key, value) -> texts.add(Text.of(() -> meta.remove(key), key, value)));
    tags.forEach(tag -> texts.add(Text.of(() -> tags.remove(tag), tag)));
    texts.sort(comparingInt(Text::bytes).reversed());
    for (Text text : texts) {
      if (excess <= 0) {
        break;
      }
      text.drop().run();
      excess -= text.bytes();
    }
    return InstanceBuilder.from(rest).meta(meta).tags(tags).build();
  }

  /** A tag or a metadata entry, with its size in a record. */
  private record Text(Runnable drop, int bytes) {
    static Text of(Runnable drop, String... parts) {
      MsgpackWriter encoded = new MsgpackWriter();
      List.of(parts).forEach(encoded::string);
      return new Text(drop, encoded.size());
    }
  }

  private static ServiceInstance withChecks(
      ServiceInstance instance, UnaryOperator<CheckReport> change) {
    return InstanceBuilder.from(instance)
        .checkReports(instance.checks().stream().map(change).toList())
        .build();
  }
}
