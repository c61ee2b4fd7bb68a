package io.paceline.sidecar.api;

import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.validation.Names;
import io.paceline.dns.internal.zone.ServiceAnswers.ServiceName;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.catalog.CatalogRead;
import io.paceline.http.internal.health.CheckLists;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import io.paceline.sidecar.api.Diagnoser.Evidence;
import io.paceline.sidecar.api.OverviewApi.CatalogJson;
import io.paceline.sidecar.api.OverviewApi.ChangeJson;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Serves the {@link ServiceDiagnosis} to the status page and the commands. Thread-safe. */
public final class ServiceDiagnosisApi {
  private final DefaultGossipNode node;
  private final String datacenter;
  private final Diagnoser diagnoser;
  private final DefaultServiceCatalog catalog;
  private final SummaryFeed summaries = new SummaryFeed();
  private final AtomicLong memberEvents = new AtomicLong();

  /** Tells this process's cursors from those of an earlier agent on the same port. */
  private final String run = Long.toHexString(ThreadLocalRandom.current().nextLong());

  private final Pattern ownCursor = Pattern.compile(run + "-([0-9]{1,18})-([0-9]{1,18})");

  public ServiceDiagnosisApi(DefaultGossipNode node, String datacenter, Diagnoser diagnoser) {
    this.node = node;
    this.datacenter = datacenter;
    this.diagnoser = diagnoser;
    this.catalog = diagnoser.catalog();
    node.onSerfMembership(_ -> memberEvents.incrementAndGet());
    node.onEvent(_ -> memberEvents.incrementAndGet());
  }

  public void addTo(Router.Builder routes) {
    routes
        .get("/v1/paceline/diagnosis", Permission.READ, this::summaries)
        .get("/v1/paceline/diagnosis/", Permission.READ, this::service)
        .get("/v1/paceline/instances", Permission.READ, this::instances)
        .get("/v1/paceline/hosts", Permission.READ, this::hosts);
  }

  private record Summaries(
      String node,
      String datacenter,
      String cursor,
      String memberVersion,
      CatalogJson catalog,
      boolean complete,
      List<ServiceSummary> services,
      List<ChangeJson> events) {}

  /**
   * Answers at once, even if Consul's catalog is not loaded yet. The status page asks every second,
   * and takes a late response to mean that the agent hangs.
   */
  private CompletionStage<HttpReply> summaries(HttpCall call) {
    Futures.logFailure(catalog.loadAll(Duration.ZERO));
    Matcher cursor = ownCursor.matcher(call.parameter("after").orElse(""));
    boolean resumes = cursor.matches();
    SummaryFeed.Update update =
        summaries.after(resumes ? Long.parseLong(cursor.group(1)) : 0, diagnoser);
    ServiceHistory.Events events =
        diagnoser.history().eventsAfter(update.isComplete() ? 0 : Long.parseLong(cursor.group(2)));
    return CompletableFuture.completedStage(
        json(
            call,
            new Summaries(
                node.name(),
                datacenter,
                run + "-" + update.version() + "-" + events.count(),
                run + "-" + memberEvents.get(),
                CatalogJson.of(update.freshness()),
                update.isComplete(),
                update.services(),
                ChangeJson.of(events.latest()))));
  }

  private record Diagnosis(
      ServiceSummary summary,
      CatalogJson catalog,
      @SerializedName("DNSNames") List<ServiceName> dnsNames,
      List<String> tagProblems,
      String agentAddress,
      @Nullable String lastMember,
      List<?> instances) {}

  private CompletionStage<HttpReply> service(HttpCall call) {
    // A browser removes the path segments "." and "..", which are valid names.
    String name = call.parameter("service").orElseGet(() -> call.requireRest("service name"));
    InstanceSearch search = InstanceSearch.of(call);
    CompletableFuture<Void> loaded =
        call.has("nowait") ? catalog.load(name, Duration.ZERO) : catalog.load(name);
    boolean isUnknown = catalog.snapshot().service(name).freshness().isUnknown();
    return (isUnknown ? loaded : Futures.DONE)
        .thenCompose(_ -> MemberFailures.causes(node))
        .thenApply(
            causes -> {
              Evidence evidence = diagnoser.evidence();
              ServiceDiagnosis diagnosis = evidence.diagnose(name);
              return json(
                  call,
                  new Diagnosis(
                      ServiceSummary.of(diagnosis),
                      CatalogJson.of(diagnosis.freshness()),
                      evidence.dnsNames(name),
                      evidence.tagProblems(name),
                      node.localMember().address().getAddress().getHostAddress(),
                      diagnosis.down().map(ServiceHistory.Down::node).orElse(null),
                      json(search.first(diagnosis.instances()), causes)));
            });
  }

  private record Instances(int total, List<?> instances) {}

  /** Searches the services that are loaded, so it never waits for Consul. */
  private CompletionStage<HttpReply> instances(HttpCall call) {
    InstanceSearch search = InstanceSearch.of(call);
    return MemberFailures.causes(node)
        .thenApply(
            causes -> {
              Evidence evidence = diagnoser.evidence();
              Collection<String> services =
                  call.has("service")
                      ? call.parameters("service").stream()
                          .map(Names::lowerCase)
                          .distinct()
                          .toList()
                      : evidence.services();
              List<InstanceDiagnosis> matches =
                  services.stream()
                      .flatMap(service -> evidence.diagnose(service).instances().stream())
                      .filter(search::matches)
                      .toList();
              return json(call, new Instances(matches.size(), json(search.first(matches), causes)));
            });
  }

  private CompletionStage<HttpReply> hosts(HttpCall call) {
    return CompletableFuture.completedStage(json(call, HostJson.all(diagnoser.evidence())));
  }

  private List<?> json(List<InstanceDiagnosis> instances, Map<String, String> causes) {
    CheckLists outputs = new CheckLists(node.registry(), node.name());
    return CatalogRead.converted(
        instances, instance -> DiagnosedInstanceJson.of(instance, node.name(), outputs, causes));
  }

  private HttpReply json(HttpCall call, Object body) {
    return HttpReply.json(call, body, catalog.heap().unchargedBytes() / 4);
  }
}
