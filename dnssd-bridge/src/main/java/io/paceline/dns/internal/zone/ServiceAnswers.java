package io.paceline.dns.internal.zone;

import static java.util.stream.Collectors.groupingBy;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Transport;
import io.paceline.catalog.internal.eligibility.Availability;
import io.paceline.catalog.internal.eligibility.SelectionContext;
import io.paceline.catalog.internal.eligibility.SelectionPolicy;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.common.internal.validation.Names;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.records.Labels;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.xbill.DNS.Name;

/**
 * Tells a diagnosis which instances the SRV answer for {@code NAME.service.DOMAIN} has, before its
 * record limit, and why it omits the others. Immutable.
 */
public final class ServiceAnswers {
  /** What DNS does with an instance. */
  public enum Outcome {
    RETURNED,
    /** The instance is selected, but only for the names of its own datacenter. */
    OTHER_DATACENTER,
    /** The instance is selected, but programs cannot look up the name of its service. */
    NO_NAME,
    NO_ADDRESS,
    /** The instance's health is worse than the policy allows. */
    UNHEALTHY,
    /** The instance is suspect or draining, and a better one exists. */
    OUTRANKED,
    /** Instances with a shorter round trip get all the traffic. */
    TOO_FAR,
    /** The catalog is not current, and the configuration forbids such an answer. */
    TOO_STALE
  }

  /**
   * The answer for one service.
   *
   * @param outcomes has each entry of the service's view, by identity
   * @param nameProblem why programs cannot look up the service, in words such as "has a dot"
   * @param validUntilEpochMillis when the outcomes may change although the view does not
   */
  public record Answer(
      Map<ServiceEntry, Outcome> outcomes,
      Optional<String> nameProblem,
      long validUntilEpochMillis) {}

  /**
   * A name of a service.
   *
   * @param instances how many instances the name selects
   * @param returned how many of them one answer has at most, because of the record limit
   * @param error the kind of negative response if the name returns no instance, or else an empty
   *     string
   */
  public record ServiceName(
      String name, String purpose, long instances, long returned, String error) {}

  private static final int MAX_TAGS = 8;

  /**
   * The labels that programs can ask for. DNS carries any bytes, but resolver libraries refuse
   * other characters, or turn them into an IDNA form that no service has.
   */
  private static final Pattern HOST_LABEL = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_-]*");

  private final DnsConfig config;
  private final SelectionPolicy policy;
  private final HostNames hosts;
  private final Name origin;

  public ServiceAnswers(DnsConfig config) {
    this.config = config;
    this.policy = ConsulZone.selection(config);
    this.hosts = new HostNames(config);
    this.origin = Labels.absolute(config.domain());
  }

  /** Returns whether the server may answer from data with this freshness. */
  public static boolean mayServe(DnsConfig config, Freshness freshness) {
    return freshness.isCurrent()
        || (config.allowStale() && freshness.age().compareTo(config.maxStale()) <= 0);
  }

  /** Returns the answer that the client with this context gets. */
  @SuppressWarnings("IdentityHashMapUsage") // hashing an entry costs more than selecting it
  public Answer of(ServiceView view, SelectionContext client) {
    Map<ServiceEntry, Outcome> outcomes = new IdentityHashMap<>(view.entries().size());
    long validUntil = servedUntil(view.freshness(), client);
    Optional<String> nameProblem = nameProblem(view.service());
    Map<String, List<ServiceEntry>> byDatacenter =
        view.entries().stream()
            .collect(groupingBy(entry -> Names.lowerCase(hosts.datacenterOf(entry.node()))));
    for (Map.Entry<String, List<ServiceEntry>> datacenter : byDatacenter.entrySet()) {
      var selection = SelectedInstances.Unordered.of(datacenter.getValue(), policy, client);
      validUntil = Math.min(validUntil, selection.validUntilEpochMillis());
      Outcome ofSelected =
          nameProblem.isPresent() ? Outcome.NO_NAME : ofSelected(view, datacenter.getKey());
      List<ServiceEntry> selected = selection.entries();
      for (ServiceEntry entry : selected) {
        outcomes.put(entry, entry.address().isEmpty() ? Outcome.NO_ADDRESS : ofSelected);
      }
      Availability best = Availability.best(selected);
      for (ServiceEntry entry : datacenter.getValue()) {
        outcomes.computeIfAbsent(entry, omitted -> ofOmitted(omitted, best));
      }
    }
    return new Answer(outcomes, nameProblem, validUntil);
  }

  private long servedUntil(Freshness freshness, SelectionContext client) {
    return freshness.isStale() && mayServe(config, freshness)
        ? client.now().toEpochMilli() + config.maxStale().minus(freshness.age()).toSeconds() * 1_000
        : Long.MAX_VALUE;
  }

  private Outcome ofSelected(ServiceView view, String datacenter) {
    if (!mayServe(config, view.freshness())) {
      return Outcome.TOO_STALE;
    }
    return hosts.isLocal(datacenter) ? Outcome.RETURNED : Outcome.OTHER_DATACENTER;
  }

  private Outcome ofOmitted(ServiceEntry entry, Availability best) {
    if (entry.instance().health().compareTo(policy.worstHealth()) > 0) {
      return Outcome.UNHEALTHY;
    }
    return Availability.of(entry).compareTo(best) > 0 ? Outcome.OUTRANKED : Outcome.TOO_FAR;
  }

  /**
   * Returns the names that programs can look up: a service's own, and those of its first {@value
   * #MAX_TAGS} tags.
   */
  public List<ServiceName> names(ServiceView view, SelectionContext client) {
    String service = view.service();
    if (nameProblem(service).isPresent()) {
      return List.of();
    }
    List<Query> queries = new ArrayList<>();
    queries.add(new Query(List.of(service), "A, AAAA, SRV, TXT", _ -> true));
    queries.add(new Query(List.of("_" + service, "_tcp"), "SRV, TXT, PTR", _ -> true));
    if (view.entries().stream().anyMatch(entry -> entry.instance().transport() == Transport.UDP)) {
      queries.add(new Query(List.of("_" + service, "_udp"), "SRV, TXT, PTR", ConsulZone.UDP));
    }
    tags(view)
        .filter(tag -> tagProblem(service, tag).isEmpty())
        .forEach(tag -> queries.add(tagged(service, tag)));
    return queries.stream()
        .flatMap(
            query -> name(query.labels()).map(name -> describe(name, view, query, client)).stream())
        .toList();
  }

  /** Says which of the tags that {@link #names} considers have no name, and why. */
  public List<String> tagProblems(ServiceView view) {
    if (nameProblem(view.service()).isPresent()) {
      return List.of();
    }
    return tags(view)
        .flatMap(
            tag ->
                tagProblem(view.service(), tag)
                    .map(
                        problem ->
                            "programs cannot look up the tag \"%s\" in DNS, because it %s"
                                .formatted(DisplayText.excerpt(tag), problem))
                    .stream())
        .toList();
  }

  private static Stream<String> tags(ServiceView view) {
    return view.entries().stream()
        .flatMap(entry -> entry.instance().tags().stream())
        .distinct()
        .sorted()
        .limit(MAX_TAGS);
  }

  private ServiceName describe(
      String name, ServiceView view, Query query, SelectionContext client) {
    ServiceView matching =
        ServiceView.of(view.service(), view.select(query.wanted()), view.freshness());
    Map<ServiceEntry, Outcome> outcomes = of(matching, client).outcomes();
    long count = outcomes.values().stream().filter(Outcome.RETURNED::equals).count();
    long returned = config.recordLimit() == 0 ? count : Math.min(count, config.recordLimit());
    String error = count == 0 ? error(outcomes, view.freshness()) : "";
    return new ServiceName(name, query.purpose(), count, returned, error);
  }

  private String error(Map<ServiceEntry, Outcome> outcomes, Freshness freshness) {
    boolean nameExists =
        outcomes.entrySet().stream()
            .filter(outcome -> outcome.getValue() == Outcome.NO_ADDRESS)
            .anyMatch(outcome -> hosts.isLocal(hosts.datacenterOf(outcome.getKey().node())));
    if (nameExists && mayServe(config, freshness)) {
      return "NODATA";
    }
    // The server denies a name only if it is sure.
    return freshness.isCurrent() ? "NXDOMAIN" : "SERVFAIL";
  }

  private record Query(List<String> labels, String purpose, Predicate<ServiceEntry> wanted) {}

  private static Query tagged(String service, String tag) {
    List<String> labels = new ArrayList<>(List.of(tag.split("\\.", -1)));
    labels.add(service);
    return new Query(labels, "instances tagged " + tag, ServiceFilter.tag(tag));
  }

  private Optional<String> nameProblem(String service) {
    if (service.contains(".")) {
      return Optional.of("has a dot, which DNS reads as the end of a tag");
    }
    List<String> labels = List.of(service);
    return BrowsingNames.endsInTransport(labels)
        ? Optional.of("is reserved in DNS")
        : problemOf(labels);
  }

  private Optional<String> tagProblem(String service, String tag) {
    return problemOf(tagged(service, tag).labels());
  }

  private Optional<String> problemOf(List<String> labels) {
    for (String label : labels) {
      if (!HOST_LABEL.matcher(label).matches()) {
        return Optional.of(
            label.chars().allMatch(c -> c < 0x80)
                ? "is no host name, which has only letters, digits, underscores and inner hyphens"
                : "is not ASCII");
      }
    }
    return name(labels).isPresent() ? Optional.empty() : Optional.of("is too long");
  }

  private Optional<String> name(List<String> labels) {
    return Optional.ofNullable(Labels.prepend("service", origin))
        .map(services -> Labels.prepend(labels, services))
        .map(name -> name.toString(/* omitFinalDot= */ true));
  }
}
