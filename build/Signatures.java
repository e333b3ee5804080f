import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.AnnotationVisitor;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Writes the API types of a module to a jar, without code and without internal or deprecated members. Run by build/api-baseline.
 * Arguments: the jar, the module's class directory, and the class directories of all modules.
 */
final class Signatures {
  private static final int VISIBLE = Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED;
  private static final String API = "Lio/quorate/api/Api;";
  private static final String INTERNAL = "Lio/quorate/api/Internal;";
  private static final Pattern OWN_TYPE = Pattern.compile("L(io/quorate/[^;<]+)");

  public static void main(String[] args) throws IOException {
    Map<String, ClassReader> own = read(Path.of(args[1]));
    Map<String, ClassReader> all = new TreeMap<>();
    for (int i = 1; i < args.length; i++) {
      all.putAll(read(Path.of(args[i])));
    }
    Map<String, ClassReader> kept = new TreeMap<>();
    own.keySet().stream().filter(name -> isReachable(name, all) && isApi(name, all)).forEach(name -> keep(name, own, kept));
    try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(Path.of(args[0])))) {
      jar.setLevel(9);
      for (ClassReader type : kept.values()) {
        ZipEntry entry = new ZipEntry(type.getClassName() + ".class");
        entry.setTimeLocal(LocalDateTime.of(2026, 1, 1, 0, 0));
        jar.putNextEntry(entry);
        jar.write(signatures(type, all));
      }
    }
  }

  private static Map<String, ClassReader> read(Path directory) throws IOException {
    Map<String, ClassReader> types = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        ClassReader type = new ClassReader(Files.readAllBytes(file));
        types.put(type.getClassName(), type);
      }
    }
    return types;
  }

  /** Returns whether code in another package can name the class. */
  private static boolean isReachable(String name, Map<String, ClassReader> all) {
    int nested = name.lastIndexOf('$');
    return (all.get(name).getAccess() & VISIBLE) != 0 && (nested < 0 || isReachable(name.substring(0, nested), all));
  }

  /** The nearest mark decides: that of the class, of an enclosing class, or of the package. */
  private static boolean isApi(String name, Map<String, ClassReader> all) {
    Set<String> marks = annotations(all.get(name));
    if (marks.contains(API) || marks.contains(INTERNAL)) {
      return marks.contains(API);
    }
    int nested = name.lastIndexOf('$');
    if (nested >= 0) {
      return isApi(name.substring(0, nested), all);
    }
    ClassReader packageInfo = all.get(name.substring(0, name.lastIndexOf('/')) + "/package-info");
    return packageInfo != null && annotations(packageInfo).contains(API);
  }

  private static Set<String> annotations(ClassReader type) {
    Set<String> found = new HashSet<>();
    ClassVisitor collector = new ClassVisitor(Opcodes.ASM9) {
      @Override
      public AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
        found.add(descriptor);
        return null;
      }
    };
    type.accept(collector, ClassReader.SKIP_CODE);
    return found;
  }

  /** Returns whether a member's signature names a type of Quorate that is not API. */
  private static boolean namesInternalType(String signature, Map<String, ClassReader> all) {
    return OWN_TYPE.matcher(signature).results().map(type -> type.group(1)).anyMatch(name -> !isApi(name, all));
  }

  /** Keeps hidden supertypes too: their public members are inherited. */
  private static void keep(String name, Map<String, ClassReader> all, Map<String, ClassReader> kept) {
    ClassReader type = all.get(name);
    if (type != null && kept.put(name, type) == null) {
      keep(type.getSuperName(), all, kept);
      Stream.of(type.getInterfaces()).forEach(parent -> keep(parent, all, kept));
    }
  }

  /** Programs get such a record from a static method and change it by its with-methods, so its constructors are no API. */
  private static boolean isRecordWithBuilder(ClassReader type) {
    Set<String> found = new HashSet<>();
    ClassVisitor collector = new ClassVisitor(Opcodes.ASM9) {
      @Override
      public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] thrown) {
        if ((access & Opcodes.ACC_PUBLIC) != 0 && descriptor.endsWith(")L" + type.getClassName() + ";")) {
          found.add((access & Opcodes.ACC_STATIC) != 0 ? "static" : name.replaceFirst("^with.+", "with"));
        }
        return null;
      }
    };
    type.accept(collector, ClassReader.SKIP_CODE);
    return type.getSuperName().equals("java/lang/Record") && found.containsAll(Set.of("static", "with"));
  }

  private static byte[] signatures(ClassReader type, Map<String, ClassReader> all) {
    boolean mayGrow = isRecordWithBuilder(type);
    ClassWriter writer = new ClassWriter(0);
    ClassVisitor filter = new ClassVisitor(Opcodes.ASM9, writer) {
      /** An abstract method stays in any case: japicmp would report it as added. */
      private boolean isHidden(int access, String signature) {
        return (access & VISIBLE) == 0
            || ((access & Opcodes.ACC_ABSTRACT) == 0 && ((access & Opcodes.ACC_DEPRECATED) != 0 || namesInternalType(signature, all)));
      }

      @Override
      public FieldVisitor visitField(int access, String name, String descriptor, String signature, Object value) {
        return isHidden(access, descriptor + signature) ? null : super.visitField(access, name, descriptor, signature, value);
      }

      @Override
      public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] thrown) {
        return isHidden(access, descriptor + signature) || (name.equals("<init>") && mayGrow)
            ? null
            : super.visitMethod(access, name, descriptor, signature, thrown);
      }
    };
    type.accept(filter, ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG);
    return writer.toByteArray();
  }
}
