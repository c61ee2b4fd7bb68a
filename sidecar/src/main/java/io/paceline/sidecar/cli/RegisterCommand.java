package io.paceline.sidecar.cli;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "register",
    description = {
      "Register a service instance with the agent.",
      "If the agent already has an instance with the same ID, the new one replaces it."
    },
    footer = {"paceline register --name web --port 8080 --check http://127.0.0.1:8080/"})
final class RegisterCommand implements Runnable {
  /** Matches the labels that every resolver accepts (RFC 1123 section 2.1). */
  private static final Pattern DNS_LABEL =
      Pattern.compile("[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?");

  private static final String CHECK_INTERVAL = "10s";

  @Option(names = "--name", paramLabel = "NAME", required = true, description = "service name")
  private String name = "";

  @Option(
      names = "--port",
      paramLabel = "PORT",
      required = true,
      description = "instance port, from 0 to 65535")
  private int port;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "instance ID, which must be unique on this agent (default: the service name)")
  private String id = "";

  @Option(
      names = "--address",
      paramLabel = "IP",
      description = "IP address or host name of the instance (default: the agent's address)")
  private String address = "";

  @Option(
      names = "--tag",
      paramLabel = "TAG",
      description = "tag that clients can filter by; may be repeated")
  private List<String> tags = new ArrayList<>();

  @Option(
      names = "--meta",
      paramLabel = "KEY=VALUE",
      description = "metadata, which DNS publishes in the TXT record; may be repeated")
  private Map<String, String> meta = new LinkedHashMap<>();

  @Option(
      names = "--check",
      paramLabel = "URL",
      description =
          "health check that the agent runs every 10 seconds: an 'http://', 'https://',"
              + " 'tcp://' or 'grpc://' URL")
  private String check = "";

  @Option(
      names = "--transport",
      paramLabel = "tcp|udp",
      description = "protocol in the service's DNS-SD name (default: ${DEFAULT-VALUE})",
      defaultValue = "tcp")
  private String transport = "tcp";

  @Mixin private final AgentConnection agent = new AgentConnection();

  @Override
  public void run() {
    String key = id.isEmpty() ? name : id;
    if (!DNS_LABEL.matcher(name).matches()) {
      System.err.println(
          "paceline: warning: not every DNS client can look up \""
              + name
              + "\": use at most 63 letters, digits and hyphens");
    }
    agent.client().put("/v1/agent/service/register", body(key).toString());
    agent.confirm("ID", key, "registered " + name + " (id " + key + ")");
  }

  private JsonObject body(String key) {
    JsonObject body = new JsonObject();
    body.addProperty("Name", name);
    body.addProperty("ID", key);
    body.addProperty("Address", address);
    body.addProperty("Port", port);
    body.addProperty("Transport", transport);
    JsonArray tagArray = new JsonArray();
    tags.forEach(tagArray::add);
    body.add("Tags", tagArray);
    JsonObject metaObject = new JsonObject();
    meta.forEach(metaObject::addProperty);
    body.add("Meta", metaObject);
    if (!check.isEmpty()) {
      body.add("Check", checkObject());
    }
    return body;
  }

  private JsonObject checkObject() {
    int end = check.indexOf("://");
    String scheme = end < 0 ? "" : check.substring(0, end);
    JsonObject object = new JsonObject();
    switch (scheme) {
      case "http", "https" -> object.addProperty("HTTP", check);
      case "tcp" -> object.addProperty("TCP", check.substring(end + 3));
      case "grpc" -> object.addProperty("GRPC", check.substring(end + 3));
      default ->
          throw new IllegalArgumentException(
              "--check must begin with http://, https://, tcp:// or grpc://, not \"" + check + '"');
    }
    object.addProperty("Interval", CHECK_INTERVAL);
    return object;
  }
}
