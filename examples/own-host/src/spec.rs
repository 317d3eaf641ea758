//! A desk gives out numbered tickets. It uses each kind of event that a host has to provide.

evc_macros::event_class! {
    specification desk

    parameter desk : Loc
    parameter client : Loc

    /// The client takes this many tickets.
    input take : Int
    input restarted, evml!(r"``evc restarted``") : Unit
    /// This timer ends the validity of the tickets up to a number.
    internal expire : Int
    /// Nobody has taken a ticket after this one for five seconds.
    action pause : Int

    output opened : Unit
    output reopened : Int
    output ticket : Int
    output expired : Int
    output idle : Int

    process Desk = fn slf => 0
        on take slf count last =
            let number = last + count
            in (number, {ticket::send client number; expire::'send 1000 slf number})
        on expire slf number last = {expired::send client number}
        on pause slf number last = {idle::send client number}
        on restarted slf () last = {reopened::send client last};;

    enable pause after 5000 from Desk::memory;;

    main (Output(fn slf => {opened::send client ()}) || Desk) @ {desk}
}
