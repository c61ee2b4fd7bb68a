package io.paceline.sidecar.agent;

import com.google.gson.JsonObject;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.RegisteredCheck;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.consul.internal.json.AddressFamily;
import io.paceline.consul.internal.json.CheckTypeJson;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.RequestField;
import io.paceline.consul.internal.json.ServiceDefinitionJson;
import io.paceline.consul.internal.json.UnsupportedFieldException;
import io.paceline.http.internal.checks.CheckTargets;
import io.paceline.http.internal.registration.CheckDefinitions;
import io.paceline.http.internal.registration.Registration;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.sidecar.options.ConfigFile;
import io.paceline.sidecar.options.SimilarName;
import io.paceline.sidecar.options.SourceFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;

/**
 * Reads the service and check definitions from a file in Consul's format. The fields are the same
 * as in an HTTP registration, except that, as in Consul, a service may have a token and a check may
 * have a script.
 */
final class DefinitionFile {
  /** The fields of a service that are also settings of a Consul agent. */
  private static final Set<String> AGENT_SETTINGS = Set.of("tagged_addresses", "locality");

  /**
   * The definitions in one file.
   *
   * @param checks the standalone checks
   * @param ignoredKeys the other keys, such as the settings of a Consul agent
   */
  record Content(
      List<Registration> services, List<RegisteredCheck> checks, List<String> ignoredKeys) {
    static final Content EMPTY = new Content(List.of(), List.of(), List.of());

    /** Returns the checks that run a program. */
    Set<HealthCheck> scripts() {
      return Stream.concat(
              services.stream().flatMap(service -> service.checks().stream()),
              checks.stream().map(RegisteredCheck::check))
          .filter(check -> check.type().equals("script"))
          .collect(Collectors.toSet());
    }
  }

  private final SourceFile file;
  private final FieldReader fields;
  private final CheckTargets targets;
  private final boolean runsScripts;
  private final Consumer<String> warnings;

  DefinitionFile(Path file, CheckTargets targets, boolean runsScripts, Consumer<String> warnings) {
    this.file = new SourceFile(file);
    this.fields = new FieldReader(this.file);
    this.targets = targets;
    this.runsScripts = runsScripts;
    this.warnings = warnings;
  }

  /**
   * Returns the file's definitions.
   *
   * @throws IllegalArgumentException if the file is invalid; the message gives the file, line and
   *     column
   */
  Content read() {
    Node root = file.read("definition file");
    if (root == null || SourceFile.isNull(root)) {
      return Content.EMPTY;
    }
    if (!(root instanceof MappingNode mapping)) {
      throw file.invalid(root, "the file must have the key \"service\" or \"services\"");
    }
    return read(mapping);
  }

  /** Like {@link #read()}, for a mapping that has already been read from the file. */
  Content read(MappingNode mapping) {
    List<String> ignoredKeys = new ArrayList<>();
    for (NodeTuple entry : mapping.getValue()) {
      String key = file.key(entry).toLowerCase(Locale.ROOT);
      if (ConfigFile.DEFINITION_KEYS.contains(key)) {
        continue;
      }
      if (SimilarName.find(key, ConfigFile.DEFINITION_KEYS).isPresent()) {
        throw file.invalid(
            entry.getKeyNode(), SimilarName.unknownKey(key, ConfigFile.DEFINITION_KEYS));
      }
      if (SourceFile.isAnchored(entry)) {
        continue;
      }
      if (isField(key)) {
        throw file.invalid(
            entry.getKeyNode(),
            "\"" + key + "\" is outside of a definition; put it under \"service\" or \"check\"");
      }
      ignoredKeys.add(key);
    }
    return new Content(
        blocks(mapping, "service").stream().map(this::service).toList(),
        blocks(mapping, "check").stream()
            .map(
                node ->
                    check(node, (json, script) -> CheckDefinitions.inFile(json, targets, script)))
            .toList(),
        ignoredKeys);
  }

  private static boolean isField(String key) {
    return !AGENT_SETTINGS.contains(key)
        && Stream.of(ServiceDefinitionJson.class, CheckTypeJson.class)
            .anyMatch(type -> RequestField.of(type, key).isPresent());
  }

  /**
   * Returns the blocks under both forms of a key, such as "services" and "service". As in Consul,
   * the plural key's blocks come first.
   */
  private List<MappingNode> blocks(MappingNode parent, String singular) {
    List<MappingNode> blocks = new ArrayList<>();
    List<Node> nodes =
        entries(parent, singular + "s", singular)
            .flatMap(entry -> SourceFile.elements(entry.getValueNode()).stream())
            .toList();
    for (Node node : nodes) {
      if (!(node instanceof MappingNode block)) {
        throw file.invalid(node, "a " + singular + " must be a mapping");
      }
      if (!block.getValue().isEmpty()) {
        blocks.add(block);
      }
    }
    return blocks;
  }

  private Stream<NodeTuple> entries(MappingNode parent, String... keys) {
    return Stream.of(keys)
        .flatMap(
            key ->
                parent.getValue().stream().filter(entry -> file.key(entry).equalsIgnoreCase(key)));
  }

  /** Returns the strings of a field that has one of these names. */
  private List<String> strings(MappingNode parent, String... names) {
    List<NodeTuple> entries = entries(parent, names).toList();
    if (entries.size() > 1) {
      throw fields.duplicate(entries.get(1));
    }
    return entries.isEmpty() ? List.of() : fields.strings(names[0], entries.get(0).getValueNode());
  }

  private Registration service(MappingNode node) {
    // Terraform's labels and Compose's mappings both name a service in this way.
    NodeTuple first = node.getValue().getFirst();
    if (first.getValueNode() instanceof MappingNode
        && !isField(file.key(first))
        && entries(node, "name").findAny().isEmpty()) {
      throw file.invalid(
          first.getKeyNode(),
          "unknown field \"%s\"; give a service's name in its field \"name\", not as a key or a label"
              .formatted(file.key(first)));
    }
    if (strings(node, "address").stream().anyMatch(AddressFamily::isUnspecified)) {
      // Reject this early. A Consul agent would start with such a file, but the servers would never
      // accept the service.
      throw file.invalid(
          node, "a service cannot have a wildcard address; remove the address to use the node's");
    }
    ServiceInstance instance =
        decode(node, "checks?", ServiceDefinitionJson.class, ServiceDefinitionJson::toInstance);
    List<MappingNode> blocks = blocks(node, "check");
    List<HealthCheck> checks = new ArrayList<>();
    for (MappingNode block : blocks) {
      String id =
          "service:" + instance.id() + (blocks.size() == 1 ? "" : ":" + (checks.size() + 1));
      checks.add(
          check(
              block,
              (json, script) -> CheckDefinitions.ofService(json, instance, id, targets, script)));
    }
    String token = String.join(" ", strings(node, "token"));
    return located(
        node, () -> new Registration(instance, checks, Optional.empty()).withToken(token));
  }

  private <T> T check(
      MappingNode node, BiFunction<CheckTypeJson, @Nullable ScriptCheck, T> factory) {
    List<String> command = strings(node, "args", "scriptargs");
    if (!command.isEmpty() && !runsScripts) {
      throw file.invalid(node, "script checks are disabled; give --enable-local-script-checks");
    }
    if (!String.join("", strings(node, "token")).isEmpty()
        || !strings(node, "output_max_size").isEmpty()) {
      warnings.accept(
          file.location(node.getStartMark())
              + ": ignoring the check's token and output_max_size; a check has the token of its service or node, and 512 bytes of output");
    }
    String omitted = "(script)?args";
    if (!String.join("", strings(node, "status")).matches("(passing|warning|critical)?")) {
      // Only warn about an invalid status. Consul does not validate it in files, and GitLab's files
      // use "failing".
      warnings.accept(
          file.location(node.getStartMark())
              + ": the status is not passing, warning or critical; the check starts as critical");
      omitted += "|status";
    }
    ScriptCheck script = command.isEmpty() ? null : located(node, () -> new ScriptCheck(command));
    return decode(node, omitted, CheckTypeJson.class, json -> factory.apply(json, script));
  }

  /** Binds a block to a record, skipping the fields that match a regular expression. */
  private <J extends Record, T> T decode(
      MappingNode node, String omitted, Class<J> type, Function<J, T> convert) {
    JsonObject json = fields.record(node, type, key -> key.matches("(?i)" + omitted));
    return located(node, () -> convert.apply(ConsulJson.readRequest(json, type)));
  }

  /** Runs a step, and adds the file location to any error. */
  private <T> T located(MappingNode node, Supplier<T> step) {
    try {
      return step.get();
    } catch (HttpProblem | IllegalArgumentException e) {
      String what = String.valueOf(e.getMessage());
      String remedy =
          e instanceof UnsupportedFieldException
              ? "; remove the field, or keep Consul on this host"
              : "";
      throw file.invalid(
          offendingNode(node, what.replaceFirst("^Invalid check: ", "")),
          what.replaceFirst("^Request decode failed: (json: )?", "") + remedy);
    }
  }

  /**
   * Returns the node for the field that an error message mentions, falling back to the whole
   * service.
   */
  private Node offendingNode(MappingNode service, String sentence) {
    for (NodeTuple entry : service.getValue()) {
      String name = file.key(entry);
      if (sentence.contains('"' + name + '"')
          || sentence.contains(name + " ")
          || startsWith(sentence, name)) {
        return entry.getKeyNode();
      }
    }
    return service;
  }

  /**
   * Returns whether an error message starts with the given field name. Case and the name's
   * underscores are ignored, to match Consul's spelling.
   */
  private static boolean startsWith(String sentence, String name) {
    return sentence
        .toLowerCase(Locale.ROOT)
        .startsWith(name.toLowerCase(Locale.ROOT).replace("_", "") + " ");
  }
}
