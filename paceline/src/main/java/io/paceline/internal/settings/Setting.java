package io.paceline.internal.settings;

import io.paceline.gossip.internal.host.OptionNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a setting. Its flag, environment variable, Spring property and builder method
 * names are all derived from one name. Effectively immutable once the declaring class has been
 * initialized.
 */
public final class Setting<T> {
  /** Applies a setting's value to a component's builder. */
  interface Effect<T> {
    void apply(ComponentBuilders to, T value) throws IOException;
  }

  /** The nested builder that has a setting's Java method, as in {@code dns(d -> d.domain(...))}. */
  enum Group {
    GOSSIP,
    DNS,
    MDNS,
    CONSUL,
    AGENT;

    private String method() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final String section;
  private final String name;
  private final ValueType<T> type;
  private final List<String> help = new ArrayList<>();
  private String defaultText = "";
  private boolean acceptsNone;
  private @Nullable Group group;
  private @Nullable Setting<?> prerequisite;
  private @Nullable Effect<T> effect;

  /**
   * Creates a setting. In the help text, put literals in single quotes and refer to other settings
   * by their flags.
   *
   * @param section the help section that lists the setting
   * @param name hyphenated lowercase words, such as {@code dns-domain}
   * @param summary the first line of the help text, with no initial capital or trailing period
   */
  public Setting(String section, String name, ValueType<T> type, String summary) {
    this.section = section;
    this.name = name;
    this.type = type;
    help.add(summary);
  }

  /** Appends details to the help text. They should be complete sentences. */
  public Setting<T> details(String sentences) {
    help.add(sentences);
    return this;
  }

  /** Sets the default shown in the help text, either a literal value or a description. */
  public Setting<T> byDefault(String text) {
    defaultText = text;
    return this;
  }

  /** Declares that this setting can only be used if {@code other} is also set. */
  public Setting<T> needs(Setting<?> other) {
    prerequisite = other;
    return this;
  }

  /**
   * Declares that Java sets this on a nested builder, not on Paceline's. Except for gossip, the
   * setting's name must begin with the group's, as {@code dns-domain} does.
   */
  Setting<T> in(Group group) {
    this.group = group;
    return this;
  }

  /** Declares that the text {@code none} clears this setting. */
  Setting<T> orNone() {
    acceptsNone = true;
    return this;
  }

  /** Declares how a configured value is applied. */
  Setting<T> sets(Effect<T> change) {
    effect = change;
    return this;
  }

  public String section() {
    return section;
  }

  public ValueType<T> type() {
    return type;
  }

  /** Returns the summary, followed by any details. */
  public List<String> help() {
    return List.copyOf(help);
  }

  /** Returns the default as shown in the help, or an empty string if the help shows none. */
  public String defaultText() {
    return defaultText;
  }

  boolean isClearedBy(List<String> texts) {
    return acceptsNone && texts.getFirst().equalsIgnoreCase("none");
  }

  Optional<Setting<?>> prerequisite() {
    return Optional.ofNullable(prerequisite);
  }

  Optional<Effect<T>> effect() {
    return Optional.ofNullable(effect);
  }

  /** Returns the key in the agent's configuration file, such as {@code dns-domain}. */
  public String name() {
    return name;
  }

  /** Returns the agent's flag, such as {@code --dns-domain}. */
  public String flag() {
    return "--" + name;
  }

  /** Returns the environment variable, such as {@code PACELINE_DNS_DOMAIN}. */
  public String variable() {
    return "PACELINE_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /**
   * Returns the Spring property, with a dot after the component name, such as {@code
   * paceline.dns.domain}.
   */
  public String property() {
    return "paceline." + prefix().replace('-', '.') + nameInGroup();
  }

  /**
   * Returns the Java builder method, such as {@code keyFile}, or {@code dns(d -> d.domain(...))} if
   * it belongs to a group.
   */
  public String method() {
    String method = OptionNames.JAVA.of(nameInGroup());
    return group == null
        ? method
        : "%1$s(%2$c -> %2$c.%3$s(...))"
            .formatted(group.method(), group.method().charAt(0), method);
  }

  private String prefix() {
    return group == null || group == Group.GOSSIP ? "" : group.method() + "-";
  }

  private String nameInGroup() {
    return name.substring(prefix().length());
  }

  @Override
  public String toString() {
    return name;
  }
}
