// Your node, for Java 17 or newer. Read GUIDE.md, and run `cairn course test`. Print whatever you like.
// Java's numbers have a sign, but those in a block do not: use new BigInteger(1, bytes) and Byte.toUnsignedInt.
import java.io.*;
import java.security.*;
import java.util.*;
import java.util.regex.*;
import java.util.stream.*;

public class Node {
    static final HexFormat HEX = HexFormat.of();
    static BufferedReader events;
    static String tip = "";

    static byte[] sha256(byte[] data) throws NoSuchAlgorithmException {
        return MessageDigest.getInstance("SHA-256").digest(data);
    }

    /** Asks Cairn whether a signature is valid (stage 8). */
    static boolean verify(byte[] key, byte[] digest, byte[] signature) throws IOException {
        var question = Map.of("key", HEX.formatHex(key), "digest", HEX.formatHex(digest), "signature", HEX.formatHex(signature));
        System.out.println(Json.write(Map.of("verify", question)));
        return (Boolean) new Json(events.readLine()).object().get("valid");
    }

    /** Handles one event. Add messages for your peers to send, such as Map.of("type", "get", "to", "ann", "id", id). */
    static void handle(Map<String, Object> event, List<Map<String, String>> send) throws Exception {
        if (event.get("type").equals("start")) {
            byte[] genesis = HEX.parseHex((String) event.get("genesis"));
            tip = HEX.formatHex(sha256(genesis)); // stage 1: this is not the block's id yet
        }
    }

    public static void main(String[] args) throws Exception {
        // To debug, pass the file of events that a failed test names: java Node FILE
        events = new BufferedReader(args.length > 0 ? new FileReader(args[0]) : new InputStreamReader(System.in));
        for (String line; (line = events.readLine()) != null; ) {
            Map<String, Object> event = new Json(line).object();
            List<Map<String, String>> send = new ArrayList<>();
            handle(event, send);
            System.out.println(Json.write(Map.of("turn", event.get("turn"), "tip", tip, "send", send)));
        }
    }
}

/** Reads and writes JSON as a Map, List, String, Long, Double, Boolean or null. Strings keep their escapes. */
class Json {
    static final Pattern TOKEN = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|[\\[\\]{}]|[^\\s,:\\[\\]{}]+");
    final Deque<String> tokens = new ArrayDeque<>();

    Json(String text) {
        TOKEN.matcher(text).results().forEach(token -> tokens.add(token.group()));
    }

    Map<String, Object> object() {
        Map<String, Object> map = new HashMap<>();
        for (tokens.pop(); !closes("}"); ) map.put((String) value(), value());
        return map;
    }

    List<Object> list() {
        List<Object> list = new ArrayList<>();
        for (tokens.pop(); !closes("]"); ) list.add(value());
        return list;
    }

    boolean closes(String bracket) {
        return tokens.peek().equals(bracket) && tokens.remove(bracket);
    }

    Object value() {
        if (tokens.peek().equals("{")) return object();
        if (tokens.peek().equals("[")) return list();
        String token = tokens.pop();
        if (token.startsWith("\"")) return token.substring(1, token.length() - 1);
        if (token.equals("true") || token.equals("false")) return Boolean.valueOf(token);
        if (token.matches("-?\\d{1,18}")) return Long.valueOf(token);
        return token.equals("null") ? null : Double.valueOf(token);
    }

    static String write(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream().map(e -> write(e.getKey()) + ":" + write(e.getValue())).collect(Collectors.joining(",", "{", "}"));
        }
        if (value instanceof List<?> list) return list.stream().map(Json::write).collect(Collectors.joining(",", "[", "]"));
        return value instanceof String ? "\"" + value + "\"" : String.valueOf(value);
    }
}
