package io.paceline.sidecar.options;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import io.paceline.gossip.host.Cidr;
import java.io.IOException;
import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Evaluates the go-sockaddr templates in Consul's addresses, such as <code>{{ GetPrivateIP }}
 * </code>. Only pipelines that select addresses are supported; other Go template syntax is
 * rejected.
 *
 * @param all the host's addresses, in interface order
 */
record SockaddrTemplate(List<Address> all) {
  private static final Pattern ACTION = Pattern.compile("(?s)\\{\\{-?(.*?)-?}}");
  private static final Pattern WORD =
      Pattern.compile("\"(?:\\\\.|[^\"\\\\])*\"|`[^`]*`|\\||[^\\s|]+");
  private static final String RFC_1918 = "10.0.0.0/8|172.16.0.0/12|192.168.0.0/16";
  private static final String RFC_6598 = "100.64.0.0/10";
  private static final String RFC_6890 =
      String.join(
          "|",
          RFC_1918,
          RFC_6598,
          "127.0.0.0/8|169.254.0.0/16|192.0.0.0/24|192.0.2.0/24|192.88.99.0/24|198.18.0.0/15",
          "198.51.100.0/24|203.0.113.0/24|240.0.0.0/4|::1|2001::/16|2002::/16|fc00::/7|fe80::/10");

  /**
   * A network interface address. {@code isDefault} is true if the interface has the default route.
   */
  record Address(String name, InetAddress ip, int prefix, boolean isUp, boolean isDefault) {
    boolean isIn(String blocks) {
      return Stream.of(blocks.split("\\|")).anyMatch(this::isInBlock);
    }

    /**
     * Returns whether this address is in the CIDR block. As in go-sockaddr, the block may have host
     * bits set, such as 10.0.0.1/8.
     */
    private boolean isInBlock(String block) {
      String[] parts = block.split("/", 2);
      Cidr host = Cidr.parse(parts[0]);
      int bits = parts.length == 1 ? host.prefix() : Integer.parseInt(parts[1]);
      return new IpSubnetFilterRule(host.network(), bits, IpFilterRuleType.ACCEPT)
          .matches(new InetSocketAddress(ip, 0));
    }

    boolean isForwardable() {
      return !ip.isLoopbackAddress() && !ip.isLinkLocalAddress();
    }

    String type() {
      return ip instanceof Inet4Address ? "ipv4" : "ipv6";
    }
  }

  static SockaddrTemplate ofThisHost() throws IOException {
    Path linux = Path.of("/proc/net/route");
    String routes = Files.isReadable(linux) ? Files.readString(linux) : "";
    List<NetworkInterface> networks = Collections.list(NetworkInterface.getNetworkInterfaces());
    networks.sort(Comparator.comparingInt(NetworkInterface::getIndex));
    List<Address> all = new ArrayList<>();
    for (NetworkInterface network : networks) {
      boolean isDefault = routes.contains("\n" + network.getName() + "\t00000000\t");
      // Insert each interface's addresses in reverse order, because the JDK lists the primary
      // address last.
      int first = all.size();
      for (InterfaceAddress one : network.getInterfaceAddresses()) {
        InetAddress ip = InetAddress.getByAddress(one.getAddress().getAddress());
        all.add(
            first,
            new Address(
                network.getName(), ip, one.getNetworkPrefixLength(), network.isUp(), isDefault));
      }
    }
    return new SockaddrTemplate(all);
  }

  /**
   * Replaces each template action with the zero or more addresses that it selects.
   *
   * @throws IllegalArgumentException if the template is not supported
   */
  String expand(String template) {
    return ACTION.matcher(template).replaceAll(action -> evaluate(action.group(1)));
  }

  private String evaluate(String pipeline) {
    Stream<Address> selected = all.stream();
    List<String> call = new ArrayList<>();
    for (String word : WORD.matcher(pipeline + "|").results().map(MatchResult::group).toList()) {
      if (word.equals("|")) {
        selected = apply(call, selected);
        call = new ArrayList<>();
      } else {
        call.add(word.replaceAll("^[\"`]|[\"`]$", "").replace("\\\\", "\\"));
      }
    }
    return selected.map(one -> NetUtil.toAddressString(one.ip)).collect(Collectors.joining(" "));
  }

  private static Stream<Address> apply(List<String> call, Stream<Address> input) {
    String function = word(call, 0);
    if (function.matches("attr|join|unique") && !word(call, 1).equalsIgnoreCase("address")) {
      throw unsupported(String.join(" ", call));
    }
    Stream<Address> output =
        switch (function) {
          case "GetAllInterfaces", "join", "unique" -> input;
          case "GetDefaultInterfaces" -> input.filter(Address::isDefault);
          case "GetPrivateInterfaces", "GetPrivateIP", "GetPrivateIPs" ->
              usable(input).filter(one -> one.isIn(RFC_6890));
          case "GetPublicInterfaces", "GetPublicIP", "GetPublicIPs" ->
              usable(input).filter(one -> !one.isIn(RFC_6890));
          case "GetInterfaceIP", "GetInterfaceIPs" ->
              input
                  .filter(selector("name", word(call, 1)).and(Address::isForwardable))
                  .sorted(order("type,size"));
          case "include" -> input.filter(selector(word(call, 1), word(call, 2)));
          case "exclude" -> input.filter(selector(word(call, 1), word(call, 2)).negate());
          case "sort" -> input.sorted(order(word(call, 1)));
          case "limit" -> input.limit(Integer.parseInt(word(call, 1)));
          case "offset" -> input.skip(Integer.parseInt(word(call, 1)));
          case "attr" -> input.limit(1);
          default -> throw unsupported(function);
        };
    return function.endsWith("IP") ? output.limit(1) : output;
  }

  private static Stream<Address> usable(Stream<Address> input) {
    return input.filter(one -> one.isUp && one.isForwardable()).sorted(order("default,type,size"));
  }

  private static Predicate<Address> selector(String name, String value) {
    List<String> options = List.of(value.toLowerCase(Locale.ROOT).split("\\|"));
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "name" -> one -> Pattern.compile(value).matcher(one.name).find();
      case "address" ->
          one ->
              Pattern.compile(value)
                  .matcher(NetUtil.toAddressString(one.ip) + "/" + one.prefix)
                  .find();
      case "network" -> one -> one.isIn(value);
      case "size" -> one -> options.contains(Integer.toString(one.prefix));
      case "type" -> one -> options.contains("ip") || options.contains(one.type());
      case "rfc" -> one -> options.stream().anyMatch(rfc -> has(one, rfc));
      case "flag", "flags" -> one -> options.stream().allMatch(flag -> has(one, flag));
      default -> throw unsupported(name);
    };
  }

  private static boolean has(Address one, String flagOrRfc) {
    return switch (flagOrRfc) {
      case "up" -> one.isUp;
      case "loopback" -> one.ip.isLoopbackAddress();
      case "link-local unicast" -> one.ip.isLinkLocalAddress();
      case "forwardable", "global unicast" -> one.isForwardable();
      case "1918" -> one.isIn(RFC_1918);
      case "6598" -> one.isIn(RFC_6598);
      case "6890" -> one.isIn(RFC_6890);
      default -> throw unsupported(flagOrRfc);
    };
  }

  private static Comparator<Address> order(String keys) {
    Comparator<Address> order = Comparator.comparingInt(unused -> 0);
    for (String key : keys.toLowerCase(Locale.ROOT).split(" *, *", -1)) {
      Comparator<Address> next =
          switch (key.replaceFirst("^[-+]", "")) {
            case "default" -> Comparator.comparing(one -> !one.isDefault);
            case "private" -> Comparator.comparing(one -> !one.isIn(RFC_6890));
            case "type" -> Comparator.comparing(Address::type);
            case "name" -> Comparator.comparing(Address::name);
            case "size" -> Comparator.comparingInt(Address::prefix);
            case "address" -> Comparator.comparing(one -> new BigInteger(1, one.ip.getAddress()));
            default -> throw unsupported("sort " + key);
          };
      order = order.thenComparing(key.startsWith("-") ? next.reversed() : next);
    }
    return order;
  }

  private static String word(List<String> call, int index) {
    if (index >= call.size()) {
      throw unsupported(String.join(" ", call));
    }
    return call.get(index);
  }

  private static IllegalArgumentException unsupported(String part) {
    return new IllegalArgumentException("\"" + part + "\" is not supported in an address template");
  }
}
