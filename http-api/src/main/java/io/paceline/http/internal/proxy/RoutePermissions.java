package io.paceline.http.internal.proxy;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.registry.RegisteredService;
import io.paceline.catalog.internal.registry.ServiceToken;
import io.paceline.consul.internal.json.CheckTypeJson;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.LeaseJson;
import io.paceline.consul.internal.json.RegisterJson;
import io.paceline.consul.internal.json.ServiceDefinitionJson;
import io.paceline.consul.internal.proxy.AclAuthorizer.AclPermission;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.routing.HttpCall;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Defines the Consul ACL permissions required for each route (Consul: {@code agent/acl.go}).
 * Requests for an unknown service or check need no permission, because they just return 404.
 */
record RoutePermissions(ManagedRegistry registry) {
  static final String REGISTER = "/v1/agent/service/register";
  static final String MEMBERS = "/v1/agent/members";
  static final String EVENTS = "/v1/event/list";

  private static final Set<AclPermission> READ_ALL = Set.of(readService(""), readNode(""));

  static AclPermission readService(String name) {
    return new AclPermission("service", name, "read");
  }

  static AclPermission readNode(String name) {
    return new AclPermission("node", name, "read");
  }

  static AclPermission readEvent(String name) {
    return new AclPermission("event", name, "read");
  }

  static boolean isOfNode(AclPermission permission) {
    return permission.resource().equals("node");
  }

  private static AclPermission writeService(String name) {
    return new AclPermission("service", name, "write");
  }

  /** Returns whether the route's responses go through an {@link AclFilter}. */
  static boolean isFiltered(String route) {
    return route.startsWith("/v1/health/")
        || route.startsWith("/v1/catalog/service")
        || route.startsWith("/v1/catalog/node")
        || route.startsWith("/v1/catalog/connect/")
        || route.startsWith("/v1/coordinate/node")
        || route.equals("/v1/paceline/health")
        || route.equals(MEMBERS)
        || route.equals("/v1/agent/services")
        || route.equals("/v1/agent/checks");
  }

  /**
   * Returns the permissions required to read a route whose response is either allowed or denied as
   * a whole, rather than filtered.
   */
  Optional<Function<HttpCall, Set<AclPermission>>> toRead(String route) {
    return switch (route) {
      case "/v1/agent/service/", "/v1/agent/health/service/id/" ->
          needs(call -> nameOf(call.rest()).map(RoutePermissions::readService));
      case "/v1/agent/health/service/name/" -> needs(call -> Stream.of(readService(call.rest())));
      case "/v1/paceline/choose/" ->
          needs(call -> Stream.of(readService(call.rest()), readNode("")));
      case "/v1/paceline/services", "/v1/paceline/overview", "/v1/paceline/changes" ->
          needs(call -> READ_ALL.stream());
      case "/v1/paceline/members", "/v1/paceline/why/", "/v1/paceline/rtt/" ->
          needs(call -> Stream.of(readNode("")));
      default -> Optional.empty();
    };
  }

  /**
   * Returns the permissions required for a route that modifies the registry. {@code node} is the
   * agent's node name in Consul.
   */
  Optional<Function<HttpCall, Set<AclPermission>>> toWrite(String route, String node) {
    AclPermission ofNode = new AclPermission("node", node, "write");
    Function<String, Stream<AclPermission>> ofOwner =
        id -> id.equals(RegisteredService.NODE) ? Stream.of(ofNode) : toChange(id);
    return switch (route) {
      case REGISTER ->
          needs(
              call -> toRegister(ConsulJson.readRequest(call.body(), ServiceDefinitionJson.class)));
      case "/v1/agent/service/deregister/",
          "/v1/agent/service/maintenance/",
          "/v1/paceline/lease/",
          "/v1/paceline/drain/" ->
          needs(call -> toChange(call.rest()));
      case "/v1/paceline/lease" ->
          needs(
              call ->
                  toRegister(
                      ConsulJson.readRequest(call.body(), LeaseJson.class)
                          .service()
                          .toDefinition()));
      case "/v1/paceline/drain" -> needs(call -> toChangeOwnServices());
      case "/v1/agent/check/register" ->
          needs(
              call ->
                  ofOwner.apply(
                      ConsulJson.readRequest(call.body(), CheckTypeJson.class).serviceId()));
      case "/v1/agent/maintenance", "/v1/catalog/deregister" -> needs(call -> Stream.of(ofNode));
      case "/v1/catalog/register" ->
          needs(
              call ->
                  Stream.concat(
                      Stream.of(ofNode),
                      toRegister(ConsulJson.readRequest(call.body(), RegisterJson.class))));
      default ->
          route.startsWith("/v1/agent/check/")
              ? needs(call -> ownersOfCheck(call.rest()).flatMap(ofOwner))
              : Optional.empty();
    };
  }

  /**
   * Returns the permissions needed to inspect or operate the agent itself. This is the fallback for
   * routes that no other rule covers, so new routes are protected by default.
   *
   * @param agent the name to match against {@code agent} ACL rules
   */
  Optional<Function<HttpCall, Set<AclPermission>>> toOperate(
      String route, Permission permission, String agent) {
    return switch (route) {
      case "/v1/status/leader",
          "/v1/status/peers",
          "/v1/catalog/datacenters",
          "/v1/agent/version",
          EVENTS ->
          Optional.empty();
      case "/v1/agent/host", "/debug/threads", "/debug/heap", "/debug/jfr" ->
          needs(call -> Stream.of(new AclPermission("operator", "", "read")));
      // This request modifies nothing, but it needs node:read because the response may include
      // member names.
      case "/v1/paceline/acknowledged" -> needs(call -> Stream.of(readNode("")));
      case "/v1/agent/force-leave/" ->
          needs(call -> Stream.of(new AclPermission("operator", "", "write")));
      case "/v1/event/fire/" ->
          needs(call -> Stream.of(new AclPermission("event", call.rest(), "write")));
      case "/v1/paceline/changes" ->
          needs(call -> showsEvents(call) ? Stream.of(readEvent("")) : Stream.empty());
      default ->
          permission == Permission.NONE
                  || isFiltered(route)
                  || toRead(route).isPresent()
                  || toWrite(route, agent).isPresent()
              ? Optional.empty()
              : needs(
                  call ->
                      Stream.of(
                          new AclPermission("agent", agent, call.isRead() ? "read" : "write")));
    };
  }

  private static boolean showsEvents(HttpCall feed) {
    return !feed.has("topic")
        || feed.parameters("topic").stream()
            .map(topic -> topic.toUpperCase(Locale.ROOT))
            .anyMatch("EVENTS"::equals);
  }

  /**
   * Returns the stored Consul token of each registered service named in the given write
   * permissions.
   */
  Stream<ServiceToken> tokensOf(Set<AclPermission> permissions) {
    return registry.registrations().stream()
        .filter(instance -> permissions.contains(writeService(instance.service())))
        .flatMap(
            instance -> registry.service(instance.id()).flatMap(RegisteredService::token).stream());
  }

  private static Optional<Function<HttpCall, Set<AclPermission>>> needs(
      Function<HttpCall, Stream<AclPermission>> needed) {
    return Optional.of(
        needed.andThen(all -> all.collect(Collectors.toCollection(LinkedHashSet::new))));
  }

  /**
   * Returns the permissions required to register a service. These include write access to any
   * existing service with the same ID, since it would be replaced. As in Consul, IDs are compared
   * case-insensitively.
   */
  private Stream<AclPermission> toRegister(ServiceDefinitionJson definition) {
    ServiceInstance instance = definition.toInstance();
    return Stream.concat(
            Stream.of(instance),
            registry.registrations().stream()
                .filter(old -> old.id().equalsIgnoreCase(instance.id())))
        .map(service -> writeService(service.service()));
  }

  private Stream<AclPermission> toRegister(RegisterJson json) {
    return Stream.concat(
        Stream.ofNullable(json.service()).flatMap(service -> toRegister(service.toDefinition())),
        json.allChecks().stream().flatMap(check -> toChange(check.serviceId())));
  }

  private Stream<AclPermission> toChange(String serviceId) {
    return nameOf(serviceId).map(RoutePermissions::writeService);
  }

  private Stream<AclPermission> toChangeOwnServices() {
    return registry.registrations().stream()
        .filter(instance -> instance.externalNode().isEmpty())
        .flatMap(instance -> toChange(instance.id()));
  }

  private Stream<String> nameOf(String serviceId) {
    return registry.service(serviceId).stream()
        .filter(service -> !service.key().equals(RegisteredService.NODE))
        .map(service -> service.instance().service());
  }

  /**
   * Returns the IDs of the services or node that own the given check, which may be a maintenance
   * check or an externally reported one.
   */
  private Stream<String> ownersOfCheck(String id) {
    return Stream.concat(
        registry.nodeChecks().stream()
            .filter(check -> check.id().equals(id))
            .map(check -> RegisteredService.NODE),
        registry.registrations().stream()
            .filter(service -> service.check(id).filter(own -> !own.isNodeCheck()).isPresent())
            .map(ServiceInstance::id));
  }
}
