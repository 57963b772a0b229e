using Cairn.Admin.Calls;
using Cairn.Client.Admin;

namespace Cairn.Admin.Routing.Sessions;

/// <summary>What there is below /session on the port of the web console. Nobody needs a right to sign in and out.</summary>
public static class SessionTable
{
    public static readonly AdminOperation[] Rows =
    [
        new("SignIn", "POST", AdminPaths.Session, AdminOperation.NoAction, SessionOperations.SignInAsync),
        new("GetSession", "GET", AdminPaths.Session, AdminOperation.NoAction, SessionOperations.GetAsync),
        new("SignOut", "DELETE", AdminPaths.Session, AdminOperation.NoAction, SessionOperations.SignOutAsync),
        new("GetStore", "GET", AdminPaths.SessionStore, AdminOperation.NoAction, SessionOperations.GetStoreAsync),
        new("ListProviders", "GET", AdminPaths.SessionOpenId, AdminOperation.NoAction, OpenIdOperations.ListAsync),
        new("BeginOpenIdSignIn", "POST", AdminPaths.SessionOpenId, AdminOperation.NoAction, OpenIdOperations.BeginAsync),
        new("SignInWithOpenId", "POST", AdminPaths.SessionOpenIdFinish, AdminOperation.NoAction, OpenIdOperations.FinishAsync),
    ];
}
