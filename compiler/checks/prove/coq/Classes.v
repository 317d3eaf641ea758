(** Realizability of event classes: every class has a process.

    A class is defined by equations over the whole history of a location. A process gets one
    message at a time. [compile] builds a process from the parts of a class, and [compile_correct]
    says that it produces the values of the equations, in the same order, after every history. Its
    state has only what the classes name: states, latest values, flags and sub-processes.

    This is a theorem about the definition of evml, not about the Rust code of evc. The equations
    are transcribed from stdlib/doc/reference/classes.md and compiler/engines/reference/src/class.rs, and
    no program compares them with either. [compile] is not the translation that evc makes.

    Covered: base classes, [o], [O], [Prior (self)], [State], [Memory], [||], [@], [>>=],
    [classrec], [until], [Once], [Prior], [Output], [OnLoc], [Skip], [?], [??], [Null] and [Local].
    Compositions have two inputs here, and states one transition. Other numbers can be written with
    pairs, sums and [Null]; that is not proved.

    Not covered: expressions, which are total functions of Coq here, so nothing faults; halting and
    the removal of sub-processes; one shared state for a class that is used twice; classes that
    produce classes; the offers of actions; external locations; upgrades; and the network. Headers
    and signatures are hidden in the functions that [Base] and [Local] take. *)

Require Import List Permutation.
Import ListNotations.
Set Implicit Arguments.

Section Classes.
Variables Loc Msg : Type.

(** * Syntax

    Bags are lists, in the order that all engines keep. The reset [r] of a state is the identity,
    unless the state is volatile and the message is that of a restart. *)

Inductive class : Type -> Type :=
| Base T (body : Msg -> option T) : class T                                     (* m'base *)
| Compose A B T (f : Loc -> A -> B -> list T) (X : class A) (Y : class B)       (* f o (X, Y) *)
    : class T
| ComposeBags A B T (F : Loc -> list A -> list B -> list T)                     (* F O (X, Y) *)
    (X : class A) (Y : class B) : class T
| Feedback A T (f : Loc -> A -> T -> list T) (X : class A)       (* f o (X, Prior (self) ? b) *)
    (b : Loc -> list T) : class T
| State A T (i : Loc -> T) (r : Loc -> Msg -> T -> T) (t : Loc -> A -> T -> T) (X : class A)
    : class T
| Memory A T (i : Loc -> T) (r : Loc -> Msg -> T -> T) (t : Loc -> A -> T -> T) (X : class A)
    : class T
| Parallel T (X Y : class T) : class T                                          (* X || Y *)
| At T (X : class T) (among : Loc -> bool) : class T                            (* X @ ls *)
| Delegate A T (X : class A) (F : A -> class T) : class T                       (* X >>= F *)
| Recursive A T (X : A -> class T) (Y : A -> class A) (v : A) : class T         (* classrec *)
| Until A T (X : class T) (Y : class A) : class T
| Prior T (X : class T) : class T
| Output T (f : Loc -> list T) : class T
| OnLoc T (F : Loc -> class T) : class T
| Skip T (X : class T) : class T
| Default T (X : class T) (f : Loc -> list T) : class T                         (* X ? f *)
| Otherwise T (X Y : class T) : class T                                         (* X ?? Y *)
| Null T : class T
| Local T (X : class T) (l : Loc) (inner : Msg -> option Msg) : class T.

Definition Once T (X : class T) := Until X X.

(** * Denotational semantics

    An event is a message [m] with the history [past] of its location, newest message first. *)

Definition meaning T := list Msg -> Msg -> T.

Definition nonempty T (xs : list T) := if xs then false else true.
Definition otherwise T (xs ys : list T) := if nonempty xs then xs else ys.
Definition bag T (x : option T) := match x with Some x => [x] | None => [] end.
Definition cross A B T (f : A -> B -> list T) xs ys := flat_map (fun x => flat_map (f x) ys) xs.

(** The bags of [X] at the earlier events, newest first. *)
Fixpoint earlier T (X : meaning T) past :=
  match past with [] => [] | m :: past => X past m :: earlier X past end.

Definition prior T (X : meaning (list T)) past := hd [] (filter (@nonempty T) (earlier X past)).
Definition recognised T (X : meaning (list T)) past := existsb (@nonempty T) (earlier X past).
Definition skip T (X : meaning (list T)) past m := if nonempty past then X past m else [].

(** The states after an event: each transition that fires applies to each old state. *)
Definition update A T (t : A -> T -> T) xs states :=
  otherwise (flat_map (fun x => map (t x) states) xs) states.

Fixpoint memory A T (i : T) (r : Msg -> T -> T) t (X : meaning (list A)) past :=
  match past with
  | [] => [i]
  | m :: past => update t (X past m) (map (r m) (memory i r t X past))
  end.

(** The last nonempty bag of a composition with [Prior (self)]: see [feedback_equation]. *)
Fixpoint latest A T (f : A -> T -> list T) b (X : meaning (list A)) past :=
  match past with
  | [] => []
  | m :: past =>
      let old := latest f b X past in otherwise (cross f (X past m) (otherwise old b)) old
  end.

(** Sub-processes, oldest first: each is the value that started it, with its own history. *)
Definition start A (xs : list A) : list (A * list Msg) := map (fun x => (x, [])) xs.
Definition extend A (m : Msg) (subs : list (A * list Msg)) :=
  map (fun s => (fst s, m :: snd s)) subs.
Definition union A T (F : A -> meaning (list T)) subs m :=
  flat_map (fun s => F (fst s) (snd s) m) subs.

(** The sub-processes of [X >>= F] before an event. *)
Fixpoint delegated A (X : meaning (list A)) past :=
  match past with [] => [] | m :: past => extend m (delegated X past ++ start (X past m)) end.

(** The sub-processes of a recursive class before an event: see [recursive_equation]. *)
Definition grow A (Y : A -> meaning (list A)) subs m := subs ++ start (union Y subs m).
Fixpoint descendants A (Y : A -> meaning (list A)) v past :=
  match past with [] => start [v] | m :: past => extend m (grow Y (descendants Y v past) m) end.

(** The bag [X(e)] at the location [l]. *)
Fixpoint denote (l : Loc) T (X : class T) : meaning (list T) :=
  match X with
  | Base body => fun past m => bag (body m)
  | Compose f X Y => fun past m => cross (f l) (denote l X past m) (denote l Y past m)
  | ComposeBags F X Y => fun past m => F l (denote l X past m) (denote l Y past m)
  | Feedback f X b => fun past m =>
      cross (f l) (denote l X past m) (otherwise (latest (f l) (b l) (denote l X) past) (b l))
  | State i r t X => fun past m => memory (i l) (r l) (t l) (denote l X) (m :: past)
  | Memory i r t X => fun past m => map (r l m) (memory (i l) (r l) (t l) (denote l X) past)
  | Parallel X Y => fun past m => denote l X past m ++ denote l Y past m
  | At X among => fun past m => if among l then denote l X past m else []
  | Delegate X F => fun past m =>
      union (fun x => denote l (F x)) (delegated (denote l X) past ++ start (denote l X past m)) m
  | Recursive X Y v => fun past m =>
      let Y := fun w => skip (denote l (Y w)) in
      union (fun w => denote l (X w)) (grow Y (descendants Y v past) m) m
  | Until X Y => fun past m => if recognised (denote l Y) past then [] else denote l X past m
  | Prior X => fun past m => prior (denote l X) past
  | Output f => fun past m => if nonempty past then [] else f l
  | OnLoc F => denote l (F l)
  | Skip X => skip (denote l X)
  | Default X f => fun past m => otherwise (denote l X past m) (f l)
  | Otherwise X Y => fun past m => otherwise (denote l X past m) (denote l Y past m)
  | Null _ => fun past m => []
  | Local X l inner => fun past m =>
      flat_map (denote l X (flat_map (fun m => bag (inner m)) past)) (bag (inner m))
  end.

(** * Processes

    A process answers a message with an output, and with the process for the next message. *)

CoInductive process T := Process { step : Msg -> T * process T }.
Definition output T (P : process T) m := fst (step P m).
Definition next T (P : process T) m := snd (step P m).

CoFixpoint stateless T (f : Msg -> T) : process T := Process (fun m => (f m, stateless f)).

CoFixpoint zip A B T (f : A -> B -> T) (P : process A) (Q : process B) : process T :=
  Process (fun m => (f (output P m) (output Q m), zip f (next P m) (next Q m))).

(** A Mealy machine in the state [s], which reads each message with the output of [P]. *)
CoFixpoint mealy A S T (f : S -> Msg -> A -> T * S) (s : S) (P : process A) : process T :=
  Process (fun m => let r := f s m (output P m) in (fst r, mealy f (snd r) (next P m))).

Definition nothing T : process (list T) := stateless (fun _ => []).
Definition outputs T (Ps : list (process (list T))) m := flat_map (fun P => output P m) Ps.
Definition nexts T (Ps : list (process T)) m := map (fun P => next P m) Ps.
Definition skipping T (P : process (list T)) :=
  mealy (fun (begun : bool) _ xs => (if begun then xs else [], true)) false P.

Fixpoint compile (l : Loc) T (X : class T) : process (list T) :=
  match X with
  | Base body => stateless (fun m => bag (body m))
  | Compose f X Y => zip (cross (f l)) (compile l X) (compile l Y)
  | ComposeBags F X Y => zip (F l) (compile l X) (compile l Y)
  | Feedback f X b =>
      mealy (fun old _ xs => let new := cross (f l) xs (otherwise old (b l)) in
                             (new, otherwise new old)) [] (compile l X)
  | State i r t X =>
      mealy (fun old m xs => let new := update (t l) xs (map (r l m) old) in (new, new))
            [i l] (compile l X)
  | Memory i r t X =>
      mealy (fun old m xs => let old := map (r l m) old in (old, update (t l) xs old))
            [i l] (compile l X)
  | Parallel X Y => zip (@app _) (compile l X) (compile l Y)
  | At X among => if among l then compile l X else nothing _
  | Delegate X F =>
      mealy (fun Ps m xs => let Ps := Ps ++ map (fun x => compile l (F x)) xs in
                            (outputs Ps m, nexts Ps m)) [] (compile l X)
  | Recursive X Y v =>
      let P := fun w => compile l (X w) in
      let Q := fun w => skipping (compile l (Y w)) in
      mealy (fun '(Ps, Qs) m _ =>
               let ws := outputs Qs m in
               (outputs (Ps ++ map P ws) m, (nexts (Ps ++ map P ws) m, nexts (Qs ++ map Q ws) m)))
            ([P v], [Q v]) (nothing unit)
  | Until X Y =>
      zip (fun xs (ended : bool) => if ended then [] else xs) (compile l X)
          (mealy (fun ended _ ys => (ended, orb (nonempty ys) ended)) false (compile l Y))
  | Prior X => mealy (fun old _ xs => (old, otherwise xs old)) [] (compile l X)
  | Output f =>
      mealy (fun (begun : bool) _ _ => (if begun then [] else f l, true)) false (nothing unit)
  | OnLoc F => compile l (F l)
  | Skip X => skipping (compile l X)
  | Default X f => zip (@otherwise _) (compile l X) (stateless (fun _ => f l))
  | Otherwise X Y => zip (@otherwise _) (compile l X) (compile l Y)
  | Null _ => nothing _
  | Local X l inner =>
      mealy (fun P _ m => match m with Some m => (output P m, next P m) | None => ([], P) end)
            (compile l X) (stateless inner)
  end.

(** * Correctness *)

Fixpoint after T (P : process T) past :=
  match past with [] => P | m :: past => next (after P past) m end.

Definition realizes T (P : process T) (X : meaning T) :=
  forall past m, output (after P past) m = X past m.

Lemma stateless_correct T (f : Msg -> T) : realizes (stateless f) (fun _ => f).
Proof.
  intros past m. replace (after (stateless f) past) with (stateless f); [easy|].
  induction past as [|? ? IH]; cbn [after]; now rewrite <- ?IH.
Qed.

Lemma zip_correct A B T (f : A -> B -> T) P Q X Y :
  realizes P X -> realizes Q Y -> realizes (zip f P Q) (fun past m => f (X past m) (Y past m)).
Proof.
  intros HP HQ past m. rewrite <- HP, <- HQ.
  replace (after (zip f P Q) past) with (zip f (after P past) (after Q past)); [easy|].
  induction past as [|? ? IH]; cbn [after]; now rewrite <- ?IH.
Qed.

(** The proof rule for machines: [state] gives the state after each history. *)
Lemma mealy_correct A S T (state : list Msg -> S) f P (X : meaning A) (Y : meaning T) :
  realizes P X ->
  (forall past m, f (state past) m (X past m) = (Y past m, state (m :: past))) ->
  realizes (mealy f (state []) P) Y.
Proof.
  intros HP Hf past m.
  replace (after (mealy f (state []) P) past) with (mealy f (state past) (after P past)).
  - cbn. now rewrite HP, Hf.
  - induction past as [|? ? IH]; cbn [after]; [easy|]. rewrite <- IH. cbn. now rewrite HP, Hf.
Qed.

Lemma skipping_correct T P (X : meaning (list T)) : realizes P X -> realizes (skipping P) (skip X).
Proof. intro HP. now apply (mealy_correct (@nonempty _) _ _ HP). Qed.

(** The processes of sub-processes, each after its own history. *)
Definition running A T (P : A -> process T) subs := map (fun s => after (P (fst s)) (snd s)) subs.

Lemma running_start A T (P : A -> process T) subs xs :
  running P subs ++ map P xs = running P (subs ++ start xs).
Proof. unfold running, start. now rewrite map_app, map_map. Qed.

Lemma running_nexts A T (P : A -> process T) subs m :
  nexts (running P subs) m = running P (extend m subs).
Proof. unfold nexts, running, extend. now rewrite !map_map. Qed.

Lemma running_outputs A T P (F : A -> meaning (list T)) :
  (forall x, realizes (P x) (F x)) -> forall subs m, outputs (running P subs) m = union F subs m.
Proof. intros H subs m. induction subs; cbn; [easy|]. f_equal; [apply H | easy]. Qed.

Theorem compile_correct T (X : class T) : forall l, realizes (compile l X) (denote l X).
Proof.
  induction X as [| | |? ? f X IH b|? ? i r t X IH|? ? i r t X IH| |? X IH among|? ? X IH F IHF
    |? ? X IHX Y IHY v|? ? X IHX Y IHY|? X IH| | | | | | |? X IH there inner];
    intro l; cbn [compile denote].
  - (* Base *) apply stateless_correct.
  - (* Compose *) now apply zip_correct.
  - (* ComposeBags *) now apply zip_correct.
  - (* Feedback *) now apply (mealy_correct (latest (f l) (b l) (denote l X)) _ _ (IH l)).
  - (* State *) now apply (mealy_correct (memory (i l) (r l) (t l) (denote l X)) _ _ (IH l)).
  - (* Memory *) now apply (mealy_correct (memory (i l) (r l) (t l) (denote l X)) _ _ (IH l)).
  - (* Parallel *) now apply zip_correct.
  - (* At *) destruct (among l); [apply IH | apply stateless_correct].
  - (* Delegate *)
    set (state past := running (fun x => compile l (F x)) (delegated (denote l X) past)).
    apply (mealy_correct state _ _ (IH l)). intros past m. unfold state.
    now rewrite running_start, running_nexts, (running_outputs _ _ (fun x => IHF x l)).
  - (* Recursive *)
    set (subs := descendants (fun w => skip (denote l (Y w))) v).
    set (state past := (running (fun w => compile l (X w)) (subs past),
                        running (fun w => skipping (compile l (Y w))) (subs past))).
    apply (mealy_correct state _ _ (stateless_correct _)). intros past m. unfold state.
    rewrite (running_outputs _ _ (fun w => skipping_correct (IHY w l))).
    now rewrite !running_start, !running_nexts, (running_outputs _ _ (fun w => IHX w l)).
  - (* Until *)
    apply (zip_correct (fun xs (ended : bool) => if ended then [] else xs) (IHX l)).
    now apply (mealy_correct (recognised (denote l Y)) _ _ (IHY l)).
  - (* Prior *)
    apply (mealy_correct (prior (denote l X)) _ _ (IH l)). intros past m.
    unfold prior. cbn. now destruct (denote l X past m).
  - (* Output *) now apply (mealy_correct (@nonempty _) _ _ (stateless_correct _)).
  - (* OnLoc *) easy.
  - (* Skip *) now apply skipping_correct.
  - (* Default *) now apply zip_correct, stateless_correct.
  - (* Otherwise *) now apply zip_correct.
  - (* Null *) apply stateless_correct.
  - (* Local *)
    set (state past := after (compile there X) (flat_map (fun m => bag (inner m)) past)).
    apply (mealy_correct state _ _ (stateless_correct _)). intros past m. unfold state. cbn.
    destruct (inner m); cbn; now rewrite ?IH, ?app_nil_r.
Qed.

(** * Fixed points

    The manual defines two classes in terms of themselves. Their meanings solve its equations. *)

Theorem feedback_equation A T (f : Loc -> A -> T -> list T) X b l past m :
  let R := Feedback f X b in
  denote l R past m = denote l (Compose f X (Default (Prior R) b)) past m.
Proof.
  cbn. do 2 f_equal. clear m. induction past as [|m past IH]; [easy|].
  unfold prior in *. cbn. destruct (cross _ _ _); [exact IH | easy].
Qed.

Lemma grow_app A (Y : A -> meaning (list A)) subs more m :
  Permutation (grow Y (subs ++ more) m) (grow Y subs m ++ grow Y more m).
Proof.
  unfold grow, union, start. rewrite flat_map_app, map_app, <- !app_assoc.
  apply Permutation_app_head, Permutation_app_swap_app.
Qed.

(** The sub-processes of [F v] at an event: that of [v], and those of each [F w] that it started. *)
Lemma descendants_unfold A (Y : A -> meaning (list A)) v :
  (forall w m, Y w [] m = []) -> forall past m,
  let all s := grow Y (descendants Y (fst s) (snd s)) m in
  Permutation (all (v, past))
              ((v, past) :: flat_map all (delegated (Y v) past ++ start (Y v past m))).
Proof.
  intros skips past. induction past as [|n past IH]; intros m all.
  - cbn. now rewrite skips.
  - assert (new : forall ws, flat_map all (start ws) = start ws).
    { induction ws; cbn; [easy|]. rewrite skips. cbn. now f_equal. }
    rewrite flat_map_app, new. unfold all at 1. cbn [fst snd descendants delegated].
    unfold grow at 1, union, start at 1, extend at 1 2. rewrite (IH n).
    cbn [fst snd map flat_map app]. apply perm_skip.
    rewrite map_app, (Permutation_app_comm (map _ (Y v _ m))), app_assoc.
    apply Permutation_app_tail.
    induction (delegated (Y v) past ++ _) as [|s subs IHs]; [easy|].
    cbn [flat_map extend map]. rewrite <- IHs, map_app. apply grow_app.
Qed.

(** The two sides list their values in different orders, so they are equal as bags. *)
Theorem recursive_equation A T (X : A -> class T) Y v l past m :
  let F := Recursive X Y in
  Permutation (denote l (F v) past m) (denote l (Parallel (X v) (Delegate (Skip (Y v)) F)) past m).
Proof.
  cbn [denote]. unfold union at 1.
  rewrite (descendants_unfold (fun w => skip (denote l (Y w))) v (fun _ _ => eq_refl) past m).
  cbn [flat_map]. apply Permutation_app_head.
  induction (delegated _ _ ++ _) as [|s subs IH]; [easy|].
  cbn [flat_map]. rewrite flat_map_app. now apply Permutation_app_head.
Qed.

End Classes.

Print Assumptions compile_correct.
Print Assumptions feedback_equation.
Print Assumptions recursive_equation.
