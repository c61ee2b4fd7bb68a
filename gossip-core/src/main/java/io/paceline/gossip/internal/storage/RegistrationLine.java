package io.paceline.gossip.internal.storage;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.CheckTimes;
import io.paceline.catalog.internal.registry.RegisteredService;
import io.paceline.catalog.internal.registry.ServiceToken;
import io.paceline.catalog.internal.registry.StoredService;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.gossip.internal.replication.RecordCodec;
import io.paceline.gossip.internal.wire.MsgpackReader;
import io.paceline.gossip.internal.wire.MsgpackWriter;
import io.paceline.gossip.internal.wire.WireFormatException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes a local service as a single line of text. The line contains the service's key, origin,
 * wire-format record, check definitions, check timings and token.
 *
 * @param isWhole whether {@code service} has everything that the line has
 */
record RegistrationLine(StoredService service, boolean isWhole) {
  private static final String NODE_ID = "node";
  private static final int TIMES_FIELDS = 4;

  static String format(StoredService service) {
    return Base64.getEncoder().encodeToString(encode(service));
  }

  /** Formats only what was registered, without the results and timers of the checks. */
  static String withoutResults(StoredService service) {
    ServiceInstance instance =
        InstanceBuilder.from(service.instance()).checkReports(List.of()).build();
    return format(
        new StoredService(
            service.key(),
            service.origin(),
            instance,
            service.checks(),
            Map.of(),
            service.token()));
  }

  private static byte[] encode(StoredService service) {
    List<Map<String, String>> checks =
        service.checks().stream().map(HealthCheck::definition).flatMap(Optional::stream).toList();
    MsgpackWriter out =
        new MsgpackWriter()
            .string(service.key())
            .string(service.origin().kind().name())
            .string(service.origin().name())
            .bytes(RecordCodec.encode(service.instance()))
            .arrayHeader(checks.size());
    checks.forEach(out::stringMap);
    out.arrayHeader(service.times().size());
    service
        .times()
        .forEach(
            (id, times) ->
                out.arrayHeader(TIMES_FIELDS)
                    .string(id)
                    .int64(times.epochMillis())
                    .int64(times.validMillis())
                    .int64(times.criticalMillis()));
    out.string(service.token().map(ServiceToken::secret).orElse(""));
    return out.toByteArray();
  }

  /**
   * Parses a line produced by {@link #format}.
   *
   * @throws IllegalArgumentException if the line is malformed
   */
  static RegistrationLine parse(String nodeName, String line) {
    byte[] encoded = Base64.getDecoder().decode(line);
    MsgpackReader in = new MsgpackReader(encoded);
    try {
      String key = in.string();
      Origin origin = new Origin(Origin.Kind.valueOf(in.string()), in.string());
      String id = key.equals(RegisteredService.NODE) ? NODE_ID : key;
      ServiceInstance instance = RecordCodec.decode(nodeName, id, in.bytes());
      StoredService service =
          new StoredService(key, origin, instance, checks(in), times(in), token(in));
      // Every decoder skips what it does not know, so less would be written back.
      return new RegistrationLine(service, encode(service).length >= encoded.length);
    } catch (WireFormatException e) {
      throw new IllegalArgumentException("not a registration", e);
    }
  }

  private static Optional<ServiceToken> token(MsgpackReader in) throws WireFormatException {
    return Optional.of(in.string()).filter(secret -> !secret.isEmpty()).map(ServiceToken::of);
  }

  private static List<HealthCheck> checks(MsgpackReader in) throws WireFormatException {
    return in.list(MsgpackReader::stringMap).stream()
        .flatMap(each -> check(each).stream())
        .toList();
  }

  private static Map<String, CheckTimes> times(MsgpackReader in) throws WireFormatException {
    Map<String, CheckTimes> times = new LinkedHashMap<>();
    for (int left = in.arrayHeader(); left > 0; left--) {
      if (in.arrayHeader() != TIMES_FIELDS) {
        throw new IllegalArgumentException("not the times of a check");
      }
      times.put(in.string(), new CheckTimes(in.int64(), in.int64(), in.int64()));
    }
    return times;
  }

  /**
   * Parses a check definition. Returns empty for an unsupported check written by a newer version;
   * the service then stays critical until it is registered again.
   */
  private static Optional<HealthCheck> check(Map<String, String> definition) {
    try {
      return Optional.of(HealthCheck.of(definition));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
