package io.paceline.http.internal.access;

import com.google.auto.value.AutoValue;
import io.paceline.common.internal.validation.Names;
import java.util.ArrayList;
import java.util.List;

/**
 * The permissions granted to a token or to anonymous requests. The text form is {@code none}, or a
 * list such as {@code read,register:web,register:batch-*,operate}.
 */
@AutoValue
public abstract class Permissions {
  /** Grants no permissions. */
  public static final Permissions NONE = new AutoValue_Permissions(false, List.of(), false);

  /** Grants all permissions. */
  public static final Permissions OPERATE = new AutoValue_Permissions(false, List.of(), true);

  private static final String REGISTER = "register:";
  private static final String ALL = "*";

  Permissions() {}

  /**
   * Parses a comma-separated permission list, or {@code none}.
   *
   * @throws IllegalArgumentException if an item is invalid; the message omits the item, because it
   *     may be a misplaced secret
   */
  public static Permissions parse(String text) {
    if (text.equals("none")) {
      return NONE;
    }
    boolean read = false;
    boolean operate = false;
    List<String> services = new ArrayList<>();
    for (String permission : text.split(",", -1)) {
      if (permission.equals("read")) {
        read = true;
      } else if (permission.equals("operate")) {
        operate = true;
      } else if (permission.startsWith(REGISTER)
          && isServicePattern(permission.substring(REGISTER.length()))) {
        services.add(permission.substring(REGISTER.length()));
      } else {
        throw new IllegalArgumentException(
            "permissions must be none, or a list of read, register:SERVICE, register:PREFIX* and"
                + " operate, separated by commas");
      }
    }
    return new AutoValue_Permissions(read, List.copyOf(services), operate);
  }

  /** Rejects spaces, because they separate the fields of a token file. */
  private static boolean isServicePattern(String text) {
    return Names.isPattern(text) && text.codePoints().noneMatch(Character::isSpaceChar);
  }

  abstract boolean read();

  /** Returns the service names that may be registered. A trailing {@code *} is a wildcard. */
  abstract List<String> services();

  abstract boolean operate();

  /** Returns whether the catalog may be read. */
  public boolean mayRead() {
    return operate() || read();
  }

  /** Returns whether this service may be modified. Names are matched ignoring ASCII case. */
  public boolean covers(String service) {
    return operate() || services().stream().anyMatch(granted -> Names.matches(granted, service));
  }

  /** Returns whether all services may be modified. Node-level changes require this permission. */
  public boolean coversAllServices() {
    return operate() || services().contains(ALL);
  }

  /** Formats the permissions in the syntax that {@link #parse} accepts. */
  @Override
  public final String toString() {
    List<String> parts = new ArrayList<>();
    if (read()) {
      parts.add("read");
    }
    services().forEach(service -> parts.add(REGISTER + service));
    if (operate()) {
      parts.add("operate");
    }
    return parts.isEmpty() ? "none" : String.join(",", parts);
  }
}
