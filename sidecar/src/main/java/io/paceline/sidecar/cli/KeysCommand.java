package io.paceline.sidecar.cli;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.paceline.catalog.Bytes;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.internal.storage.KeyFile;
import io.paceline.gossip.internal.wire.KeyFingerprint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Manages the gossip keyring. Keys are read from a file or standard input, because command-line
 * arguments are visible to every user on the host.
 */
@Command(
    name = "keys",
    description = {
      "List or change the gossip keys of all members.",
      "To replace a key, run 'install', then 'use', then 'remove'. If a member does not"
          + " respond, the command names it and exits with code 6. Repeat each step until it"
          + " succeeds before you start the next."
    },
    footer = {"paceline keys install new.key", "paceline keys list"})
final class KeysCommand implements Runnable {
  private static final Map<String, String> METHODS =
      Map.of("install", "POST", "use", "PUT", "remove", "DELETE");

  @Mixin private final AgentConnection agent = new AgentConnection();

  @Parameters(
      index = "0",
      paramLabel = "list|install|use|remove",
      description =
          "'list' shows the keys in use. 'install' adds all keys in FILE. 'use' makes members"
              + " encrypt with the first key in FILE. 'remove' deletes the key in FILE, which must"
              + " contain exactly one key")
  private String action = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description = "key file in the same format as --key-file (default: standard" + " input)")
  private @Nullable Path file;

  @Option(
      names = "--reveal",
      description =
          "show the keys instead of their fingerprints. A fingerprint is a truncated SHA-256"
              + " hash of the Base64-encoded key")
  private boolean reveal;

  @Override
  public void run() {
    if (action.equals("list")) {
      agent.print(agent.client().get("/v1/paceline/keyring?reveal=" + reveal), KeysCommand::table);
      warnOfFailedMembers();
      return;
    }
    String method = METHODS.get(action);
    if (method == null) {
      throw new IllegalArgumentException(
          "keys must be followed by list, install, use or remove, not \"" + action + "\"");
    }
    for (Bytes key : keys()) {
      JsonObject body = new JsonObject();
      body.addProperty("Key", Base64.getEncoder().encodeToString(key.toByteArray()));
      agent.client().request(method, "/v1/paceline/keyring", body.toString());
      if (!agent.json()) {
        System.out.println("done: " + action + " key " + KeyFingerprint.of(key));
      }
    }
    if (agent.json()) {
      System.out.println("{}");
    }
    warnOfFailedMembers();
  }

  /** Warns about failed members, because a key operation skips them and still succeeds. */
  private void warnOfFailedMembers() {
    String failed =
        AgentJson.objects(agent.client().get("/v1/paceline/members")).stream()
            .filter(member -> MembersCommand.status(member).equals("failed"))
            .map(member -> AgentJson.text(member, "Name"))
            .collect(Collectors.joining(", "));
    if (!failed.isEmpty()) {
      System.err.println(
          "warning: failed members were not asked, and keep their old keys: "
              + DisplayText.line(failed));
    }
  }

  /**
   * Returns the keys to operate on. The {@code install} action takes all keys in the file, {@code
   * use} takes the first key, and {@code remove} requires exactly one key.
   */
  private List<Bytes> keys() {
    List<Bytes> keys = read();
    if (action.equals("remove") && keys.size() > 1) {
      throw new IllegalArgumentException(
          "'keys remove' takes one key, but got "
              + keys.size()
              + "; put the key to remove into a file of its own");
    }
    return action.equals("use") ? keys.subList(0, 1) : keys;
  }

  private List<Bytes> read() {
    try {
      return file == null
          ? KeyFile.parse(
              "standard input", new String(System.in.readAllBytes(), StandardCharsets.UTF_8))
          : KeyFile.read(file);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.BAD_KEY, String.valueOf(e.getMessage()));
    }
  }

  static String table(String json) {
    Table table = new Table("KEY", "MEMBERS", "ENCRYPTING");
    for (JsonObject pool : AgentJson.objects(json)) {
      String all = pool.get("NumNodes").getAsString();
      JsonObject primary = pool.getAsJsonObject("PrimaryKeys");
      for (Map.Entry<String, JsonElement> key : pool.getAsJsonObject("Keys").entrySet()) {
        JsonElement encrypting = primary.get(key.getKey());
        table.row(
            key.getKey(),
            key.getValue().getAsString() + " of " + all,
            encrypting == null ? "0" : encrypting.getAsString());
      }
    }
    return table.toString();
  }
}
