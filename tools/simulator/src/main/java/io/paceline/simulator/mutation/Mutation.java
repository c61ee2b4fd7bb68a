package io.paceline.simulator.mutation;

import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.VarInsnNode;

/**
 * A bytecode change to one method of the production engine. A missing target method is an error, so
 * that a refactoring cannot silently disable a mutation.
 *
 * @param effect what the mutation makes the engine do
 * @param className the class, for instance {@code io.paceline.gossip.internal.swim.Membership}
 * @param method the method, which must not be overloaded
 * @param change the transformation to apply to the method's code
 */
record Mutation(String effect, String className, String method, Consumer<MethodNode> change) {

  /** Replaces the method body with one that returns zero, false or null. */
  static Consumer<MethodNode> doesNothing() {
    return method -> replaceBody(method, code(zero(Type.getReturnType(method.desc))));
  }

  /** Replaces the method body with one that returns the given value. */
  static Consumer<MethodNode> returns(int value) {
    return method -> replaceBody(method, code(new LdcInsnNode(value)));
  }

  /** Overwrites an int parameter with a constant on method entry. */
  static Consumer<MethodNode> parameterIs(int slot, int value) {
    return method -> {
      InsnList start = new InsnList();
      start.add(new LdcInsnNode(value));
      start.add(new VarInsnNode(Opcodes.ISTORE, slot));
      method.instructions.insert(start);
    };
  }

  /** Divides the long result of each call to the named method. */
  static Consumer<MethodNode> dividesResultOf(String called, long by) {
    return atCallsOf(
        called,
        (code, call) -> code.insert(call, code(new LdcInsnNode(by), new InsnNode(Opcodes.LDIV))));
  }

  /** Replaces the result of each call to the named method with zero, false or null. */
  static Consumer<MethodNode> getsZeroFrom(String called) {
    return atCallsOf(
        called,
        (code, call) -> {
          Type result = Type.getReturnType(call.desc);
          InsnNode pop = new InsnNode(result.getSize() == 2 ? Opcodes.POP2 : Opcodes.POP);
          code.insert(call, code(pop, zero(result)));
        });
  }

  /** Replaces the boolean result of each call to the named method with true. */
  static Consumer<MethodNode> getsTrueFrom(String called) {
    return atCallsOf(
        called,
        (code, call) ->
            code.insert(call, code(new InsnNode(Opcodes.POP), new InsnNode(Opcodes.ICONST_1))));
  }

  /** Redirects calls to another method in the same class with the same signature. */
  static Consumer<MethodNode> redirects(String called, String replacement) {
    return atCallsOf(called, (code, call) -> call.name = replacement);
  }

  /**
   * Replaces an instance method with a public static method of the same name. The static method
   * receives the instance as its first parameter, typed as an {@code Object}.
   */
  static Consumer<MethodNode> delegatesTo(Class<?> substitute) {
    return method -> {
      InsnList body = code(new VarInsnNode(Opcodes.ALOAD, 0));
      int slot = 1;
      for (Type parameter : Type.getArgumentTypes(method.desc)) {
        body.add(new VarInsnNode(parameter.getOpcode(Opcodes.ILOAD), slot));
        slot += parameter.getSize();
      }
      String descriptor = "(Ljava/lang/Object;" + method.desc.substring(1);
      body.add(
          new MethodInsnNode(
              Opcodes.INVOKESTATIC, Type.getInternalName(substitute), method.name, descriptor));
      replaceBody(method, body);
    };
  }

  private static Consumer<MethodNode> atCallsOf(
      String called, BiConsumer<InsnList, MethodInsnNode> change) {
    return method -> {
      int changed = 0;
      for (AbstractInsnNode insn : method.instructions.toArray()) {
        if (insn instanceof MethodInsnNode call && call.name.equals(called)) {
          change.accept(method.instructions, call);
          changed++;
        }
      }
      require(changed > 0, method.name + " does not call " + called);
    };
  }

  /** Returns the class file with the mutation applied. */
  byte[] apply(byte[] classFile) {
    ClassNode node = new ClassNode();
    new ClassReader(classFile).accept(node, 0);
    List<MethodNode> methods =
        node.methods.stream().filter(candidate -> candidate.name.equals(method)).toList();
    require(methods.size() == 1, className + " has " + methods.size() + " methods " + method);
    change.accept(methods.get(0));
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    node.accept(writer);
    return writer.toByteArray();
  }

  /**
   * Replaces the method body with the given code, followed by a return of the value left on the
   * stack.
   */
  private static void replaceBody(MethodNode method, InsnList body) {
    method.instructions.clear();
    method.tryCatchBlocks.clear();
    method.localVariables = null;
    method.visibleLocalVariableAnnotations = null;
    method.instructions.add(body);
    method.instructions.add(
        new InsnNode(Type.getReturnType(method.desc).getOpcode(Opcodes.IRETURN)));
  }

  private static InsnNode zero(Type type) {
    return new InsnNode(
        switch (type.getSort()) {
          case Type.VOID -> Opcodes.NOP;
          case Type.LONG -> Opcodes.LCONST_0;
          case Type.OBJECT, Type.ARRAY -> Opcodes.ACONST_NULL;
          default -> Opcodes.ICONST_0;
        });
  }

  private static InsnList code(AbstractInsnNode... instructions) {
    InsnList code = new InsnList();
    Arrays.stream(instructions).forEach(code::add);
    return code;
  }

  private static void require(boolean condition, String what) {
    if (!condition) {
      throw new IllegalStateException("the mutation no longer applies: " + what);
    }
  }

  @Override
  public String toString() {
    return effect;
  }
}
