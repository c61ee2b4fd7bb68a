package io.paceline.http.internal.events;

import io.paceline.catalog.ServiceInstance;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.http.internal.local.LocalAgent;
import io.paceline.http.internal.regex.BoundedPattern;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpProblem;
import java.util.List;
import java.util.function.Predicate;

/**
 * A user event's name, plus the Consul filters that determine which agents list it. Each filter is
 * a regular expression, and an empty filter matches all agents.
 *
 * <p>An unfiltered event is sent as a plain Serf event. Otherwise, the filters are encoded in the
 * Serf event name. Changing the name also keeps Serf agents, which cannot apply the filters, from
 * running their handlers for the event.
 *
 * @param node matches the agent's name
 * @param service matches one of the agent's services
 * @param tag matches one of that service's tags
 */
record EventTopic(String name, String node, String service, String tag) {
  private static final String FILTERED = "paceline:event";
  private static final String SEPARATOR = "\t";

  /** Parses the topic from a {@code PUT /v1/event/fire/NAME} request. */
  static EventTopic of(HttpCall call) {
    String name = call.requireRest("name");
    EventTopic topic =
        new EventTopic(name, filter(call, "node"), filter(call, "service"), filter(call, "tag"));
    if (topic.service.isEmpty() && !topic.tag.isEmpty()) {
      throw new HttpProblem(400, "Cannot provide tag filter without service filter");
    }
    if (!ofSerfName(topic.serfName()).equals(topic)) {
      throw new HttpProblem(400, "the name and the filters of an event must not contain a tab");
    }
    return topic;
  }

  private static String filter(HttpCall call, String name) {
    String expression = call.parameter(name).orElse("");
    try {
      var _ = new BoundedPattern().compile(expression);
    } catch (IllegalArgumentException e) {
      throw new HttpProblem(
          400,
          "Invalid %s filter: %s: %s"
              .formatted(name, DisplayText.excerpt(expression), e.getMessage()));
    }
    return expression;
  }

  /** The inverse of {@link #serfName}. */
  static EventTopic ofSerfName(String serfName) {
    String[] parts = serfName.split(SEPARATOR, -1);
    return parts.length == 5 && parts[0].equals(FILTERED)
        ? new EventTopic(parts[1], parts[2], parts[3], parts[4])
        : new EventTopic(serfName, "", "", "");
  }

  String serfName() {
    return node.isEmpty() && service.isEmpty()
        ? name
        : String.join(SEPARATOR, FILTERED, name, node, service, tag);
  }

  boolean isFor(LocalAgent agent) {
    return matcher(node).test(agent.name())
        && (service.isEmpty() || matchesAny(agent.registrations()));
  }

  private boolean matchesAny(List<ServiceInstance> instances) {
    Predicate<String> names = matcher(service);
    Predicate<String> tags = matcher(tag);
    return instances.stream()
        .filter(instance -> names.test(instance.service()))
        .anyMatch(instance -> tag.isEmpty() || instance.tags().stream().anyMatch(tags));
  }

  private static Predicate<String> matcher(String expression) {
    try {
      return new BoundedPattern().compile(expression);
    } catch (IllegalArgumentException _) {
      return _ -> false; // a peer has sent it
    }
  }
}
