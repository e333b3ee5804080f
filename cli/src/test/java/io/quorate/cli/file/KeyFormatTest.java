package io.quorate.cli.file;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.file.ReadOptions.Choice;
import io.quorate.cli.file.ReadOptions.Part;
import io.quorate.model.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyFormatTest {
  private static final Map<Bytes, Bytes> CLEAN = Map.of(utf8("a"), utf8("1"), utf8("b"), utf8("2"));

  private static final ReadOptions DEFAULT =
      new ReadOptions("key", "value", false, false, Map.of());
  private static final ReadOptions NAMED = new ReadOptions("key", "value", true, false, Map.of());

  private static final class Found implements KeyFormat.Sink {
    final Map<Bytes, Bytes> keys = new HashMap<>();
    final List<String> warnings = new ArrayList<>();

    @Override
    public void accept(Bytes key, Bytes value, long ttlMillis, long line) {
      keys.put(key, value);
    }

    @Override
    public void warn(String message) {
      warnings.add(message);
    }
  }

  private static Found read(KeyFormat format, byte[] file, ReadOptions options) throws IOException {
    Found found = new Found();
    format.read("in", new ByteArrayInputStream(file), options, found);
    return found;
  }

  private static Map<Bytes, Bytes> read(KeyFormat format, String text, ReadOptions options)
      throws IOException {
    return read(format, text.getBytes(StandardCharsets.UTF_8), options).keys;
  }

  private static Map<Bytes, Bytes> read(KeyFormat format, String text, Charset charset)
      throws IOException {
    return read(format, text.getBytes(charset), DEFAULT).keys;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "VALUES | [{'key':'a','flags':0,'value':'MQ=='},{'key':'b','flags':0,'value':''}]",
        "VALUES | [{'LockIndex':0,'Key':'a','Flags':0,'Value':'MQ=='},{'Key':'b','Flags':0,'Value':null}]",
        "ALL | {'key':'YQ==','create_revision':2,'version':1,'value':'MQ=='} {'key':'Yg==','mod_revision':3}"
      })
  void anExportInBase64IsNeverStoredAsText(ReadOptions.Encoded encoded, String export)
      throws IOException {
    String text = export.replace('\'', '"');
    assertThatThrownBy(() -> read(KeyFormat.JSONL, text, DEFAULT))
        .hasMessageContaining("--base64")
        .hasMessageNotContaining("--key-column");
    assertThatThrownBy(() -> read(KeyFormat.JSONL, text, NAMED)).hasMessageContaining("--base64");
    ReadOptions advised =
        new ReadOptions("key", "value", true, false, Map.of(), Optional.of(encoded));
    assertThat(read(KeyFormat.JSONL, text, advised))
        .isEqualTo(Map.of(utf8("a"), utf8("1"), utf8("b"), Bytes.EMPTY));
  }

  @Test
  void keysWithRevisionsInPlainTextNeedNoWordOnBase64() throws IOException {
    String text =
        "{'key':'user','value':'true','mod_revision':2} {'key':'a','value':'1','mod_revision':3}";
    assertThat(read(KeyFormat.JSONL, text.replace('\'', '"'), NAMED))
        .isEqualTo(Map.of(utf8("user"), utf8("true"), utf8("a"), utf8("1")));
  }

  @ParameterizedTest
  @EnumSource
  void whatIsWrittenIsReadUnchanged(KeyFormat format) throws IOException {
    Map<Bytes, Bytes> all = new HashMap<>();
    for (String text : List.of(
        " a ",
        "\"",
        "a,b;c",
        "line\nline\n\n",
        "\r\n",
        "\0",
        "007",
        " ",
        "=1+1",
        "-5",
        "1e3",
        "#",
        "\\n",
        "\ufeffx",
        "𝄞é",
        "x".repeat(1_500_000))) {
      all.put(utf8(text), utf8(text));
    }
    all.put(utf8("key"), utf8("value"));
    all.put(Bytes.fromHex("ff00"), Bytes.EMPTY);
    all.put(utf8("binary value"), Bytes.fromHex("c3"));
    StringWriter file = new StringWriter();
    PrintWriter out = new PrintWriter(file);
    format.writeHeader(out);
    all.forEach((key, value) -> format.write(out, key, value, 0, false));
    assertThat(read(format, file.toString(), StandardCharsets.UTF_8)).isEqualTo(all);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "key,value\né, 1",
        "\ufeffKey;Value\r\n\r\né; 1\r\n;\r\n",
        "\n\"value\"\t\"key\"\n\" 1\"\té\n"
      })
  void filesOfSpreadsheetsAreRead(String text) throws IOException {
    assertThat(read(KeyFormat.CSV, text, StandardCharsets.UTF_8))
        .isEqualTo(Map.of(utf8("é"), utf8(" 1")));
    assertThat(read(KeyFormat.CSV, text, StandardCharsets.UTF_16))
        .isEqualTo(Map.of(utf8("é"), utf8(" 1")));
  }

  private static void isRefused(KeyFormat format, String text, String message) {
    assertThatThrownBy(() -> read(format, text, StandardCharsets.ISO_8859_1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void doubtfulInputIsRefusedWithItsLine() {
    isRefused(
        KeyFormat.CSV,
        "a,1\n",
        "line 1: no header names the columns 'key' and 'value'; found 'a,1'");
    isRefused(KeyFormat.CSV, "key,value\na,1\nb,1,5\n", "line 3: expected 2 fields");
    isRefused(KeyFormat.CSV, "key,value\na,\"open\nb,2\n", "line 2: the closing quote is missing");
    isRefused(KeyFormat.CSV, "key,value,encoding\nabc,00,hex\n", "line 2: expected pairs");
    isRefused(KeyFormat.CSV, "key,value\né,1\n", "line 2: a byte is not valid UTF-8");
    isRefused(KeyFormat.CSV, "a,1\nkey,value\n", "line 1: 'a,1' is above the header");
    isRefused(KeyFormat.CSV, "key,value,,\na,1,5\n", "line 2: expected 4 fields");
    isRefused(KeyFormat.CSV, "key,value,Key\n", "'key' twice");
    isRefused(KeyFormat.CSV, "key\tvalue\na\t\"on\"\n", "line 2: the quotes of \"on\"");
    isRefused(
        KeyFormat.CSV, "key,value\nvalue,key\n", "line 2: the row has the names of the columns");
    isRefused(
        KeyFormat.CSV,
        "id,key,value\nkey,value,x\n",
        "line 2: the row has the names of the columns");
    isRefused(KeyFormat.CSV, "key,value\n# old, not used\n", "line 2: '# old' may begin a comment");
    isRefused(KeyFormat.CSV, "PK\3\4", "spreadsheet");
    isRefused(
        KeyFormat.CSV,
        "key,value\n" + "a,".repeat(20_000),
        "line 2: the row has more than 16384 fields");
    isRefused(
        KeyFormat.CSV, "key,value\n\"" + "a".repeat(33 << 20), "line 2: the row has more than");
    isRefused(
        KeyFormat.JSONL,
        "{\"key\":\"a\",\"value\":\"\"}\n{\"key\":\"b\",\"value\":1.0}",
        "line 2: field 'value' must be a string");
    isRefused(
        KeyFormat.JSONL, "{\"key\":\"a\",\"value\":\"\",\"lease\":7}", "field 'lease' is unknown");
    isRefused(KeyFormat.JSONL, "{\"key\":\"a\"}", "expected a key and a value");
    isRefused(KeyFormat.JSONL, "{\"key\":\"\\ud800\",\"value\":\"\"}", "not valid Unicode");
    isRefused(KeyFormat.JSONL, "{\"key\":\"a\",\"val", "line 1: the file ends inside");
    isRefused(KeyFormat.JSONL, "\n{'key':'a'}", "line 2: invalid JSON near column");
    isRefused(KeyFormat.JSONL, "{\"key\":\"a\",\"Key\":\"b\",\"value\":\"\"}", "'Key' is repeated");
    isRefused(KeyFormat.JSONL, "{\"count\":1,\"key\":\"a\",\"value\":\"\"}", "'count' is unknown");
    isRefused(KeyFormat.JSONL, "{\"kvs\":[{\"key\":\"text\"}]}", "'header' is missing");
    isRefused(
        KeyFormat.JSONL, "{\"header\":{},\"kvs\":[{\"key\":\"a b\"}]}", "no string in Base64");
    isRefused(KeyFormat.JSONL, "[{\"key\":\"a\",\"value\":\"\"}", "line 1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      value = {
        "key,value~a,1~Key,Value~b,2 # line 3: skipped a repeated header; --repeated-headers keep imports it",
        "key, value~a, 1~b, \"2\" # line 2: blanks around fields are removed, as in the header; --blanks keep stores them",
        "key  \tvalue~a    \t1    ~b\t2 # line 2: blanks around fields are removed, as in the header; --blanks keep stores them",
        "key|value~---|:--:~a|1~b|2 #",
        "key|value~:-:|:-:~a|1~b|2 #",
        "key|value~-----+-----~a|1~b|2 #",
        "|key|value|~|:-:|:-:|~|a|1|~|b|2| # line 1: not imported: column 1, column 4",
        "|key|value|~|-|-|~|a|1|~|b|2| # line 1: not imported: column 1, column 4",
        "key,value~---,-----~a,1~b,2 # line 2: skipped the rule below the header; if it is a key, put it in quotes",
        "key\tvalue~===\t=====~a\t1~b\t2 # line 2: skipped the rule below the header; if it is a key, put it in quotes",
        "Export of March~~key,value~a,1~b,2 # line 1: skipped 'Export of March' above the header",
        ",key,value~0,a,1~1,b,2 # line 1: not imported: column 1",
        "key,value,comment,~a,1,x,~b,2 # line 1: not imported: 'comment', column 4",
        "sep=;~key;value~a;1~  ~b;2 #",
        "key,value,encoding~61,31,hex~b,2 #"
      })
  void whatIsLeftOutIsNamed(String lines, @Nullable String warning) throws IOException {
    Found found =
        read(KeyFormat.CSV, lines.replace("~", "\r\n").getBytes(StandardCharsets.UTF_8), DEFAULT);
    assertThat(found.keys).isEqualTo(CLEAN);
    assertThat(found.warnings).isEqualTo(Stream.ofNullable(warning).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"-,-~a,1", "\"---\",-----~a,1", "---,1~a,1", "---,~a,1", "a,1~---,-----"})
  void dashesThatAreNoRuleAreImported(String rows) throws IOException {
    byte[] file = ("key,value~" + rows).replace("~", "\n").getBytes(StandardCharsets.UTF_8);
    Found found = read(KeyFormat.CSV, file, DEFAULT);
    assertThat(found.keys).hasSize(2);
    assertThat(found.warnings).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[{'key':'a','value':'1'},\n{'key':'b','value':'2'}]",
        "{'Key':'a','Value':'1'}{'VALUE':'2','key':'b'}",
        "{'count':2,'header':{},'kvs':[{'key':'YQ==','value':'MQ=='},{'key':'Yg==','value':'Mg=='}]}",
        "{'kvs':[{'key':'YQ==','value':'MQ=='},{'key':'Yg==','value':'Mg=='}],'header':{}}",
        "{'header':{'revision':3},'kvs':[{'key':'YQ==','version':1,'value':'MQ=='},{'key':'Yg==','value':'Mg=='}],'count':2}"
      })
  void otherFormsOfJsonAreRead(String json) throws IOException {
    assertThat(read(KeyFormat.JSONL, json.replace('\'', '"'), DEFAULT)).isEqualTo(CLEAN);
  }

  @Test
  void optionsChooseColumnsAndEncoding() throws IOException {
    ReadOptions hex = new ReadOptions("Id", "data", true, true, Map.of());
    assertThat(read(KeyFormat.CSV, "data,id\n31,61\n32,62", hex)).isEqualTo(CLEAN);
    assertThat(read(KeyFormat.JSONL, "{\"Id\":\"61\",\"x\":[1],\"ID\":7,\"data\":\"31\"}", hex))
        .isEqualTo(Map.of(utf8("a"), utf8("1")));
    assertThat(read(
            KeyFormat.JSONL, "{'header':{},'Key':'a','n':1,'value':'1'}".replace('\'', '"'), NAMED))
        .isEqualTo(Map.of(utf8("a"), utf8("1")));
  }

  /** The last column lists the keys with their values. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "QUOTES | KEEP | key\tvalue~a\t\"on\" | a=\"on\"",
        "QUOTES | REMOVE | key\tvalue~a\t\"on\" | a=on",
        "BLANKS | KEEP | key, value~a, 1 | a= 1",
        "BLANKS | REMOVE | key,value~ a , \" 1,2\" ~b,2 | a= 1,2~b=2",
        "COMMENTS | KEEP | key,value~# old, not used | # old= not used",
        "COMMENTS | REMOVE | #x,y~key,value~# old, \"not~#b,2~\"#a\",1~# | #a=1",
        "REPEATED_HEADERS | KEEP | key,value~value,key~key,value~a,1 | value=key~key=value~a=1",
        "REPEATED_HEADERS | REMOVE | key,value~a,1~value,key~2,b | a=1~b=2"
      })
  void optionsDecideWhatIsData(Part part, Choice choice, String lines, String expected)
      throws IOException {
    Found found = read(
        KeyFormat.CSV,
        lines.replace("~", "\r\n").getBytes(StandardCharsets.UTF_8),
        DEFAULT.assuming(part, choice).assuming(Part.BLANKS, Choice.KEEP));
    assertThat(found.keys.entrySet())
        .map(entry -> entry.getKey().toUtf8() + "=" + entry.getValue().toUtf8())
        .containsExactlyInAnyOrder(expected.split("~"));
    assertThat(found.warnings).isEmpty();
  }

  @Test
  void blanksAndCommentsAreNeverSilent() throws IOException {
    Found found = read(
        KeyFormat.CSV,
        "# all, of March\nkey,value\n# old\n#f00,red\n#0f0,green\na, 1\nb, 2\n"
            .getBytes(StandardCharsets.UTF_8),
        DEFAULT);
    assertThat(found.keys).hasSize(4).containsEntry(utf8("a"), utf8(" 1"));
    assertThat(found.warnings)
        .containsExactly(
            "line 1: skipped '# all, of March' above the header",
            "line 3: skipped the comment '# old'",
            "line 4: '#f00' is imported; --comments remove leaves out lines that begin with #",
            "line 6: blanks around fields are stored; --blanks remove leaves them out");
  }

  @Test
  void allMembersOfGzipAreReadAndAMissingEndIsNoticed() throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    for (String member : List.of("key,value\na,1\n", "b,2\n")) {
      try (GZIPOutputStream out = new GZIPOutputStream(file)) {
        out.write(member.getBytes(StandardCharsets.UTF_8));
      }
    }
    assertThat(read(KeyFormat.CSV, file.toByteArray(), DEFAULT).keys).isEqualTo(CLEAN);
    assertThatThrownBy(
            () -> read(KeyFormat.CSV, Arrays.copyOf(file.toByteArray(), file.size() - 4), DEFAULT))
        .hasMessageContaining("incomplete");
  }

  @ParameterizedTest
  @ValueSource(strings = {"=1+1", " +A1", "-1+1", "@SUM(A1)", "\t=1", "a;=1+1"})
  void aFormulaIsExportedInHexadecimal(String formula) {
    assertThat(CsvExport.row(utf8("a"), utf8(formula), 0, false)).matches("61,\\p{XDigit}+,hex,\n");
    assertThat(CsvExport.row(utf8(formula), utf8("a"), 0, false)).matches("\\p{XDigit}+,61,hex,\n");
  }
}
